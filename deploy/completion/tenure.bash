# shellcheck shell=bash
# Completes the commands and options of tenure and kv. To turn it on, add this line to ~/.bashrc:
#   source /opt/tenure/completion/tenure.bash
# For zsh, add the same line to ~/.zshrc, after this one:
#   autoload -U +X compinit bashcompinit && compinit && bashcompinit
# The words come from --help, so they always match the installed version. Other arguments complete to file names.

_tenure_commands() {
  printf '%s\n' "$1" | sed -n 's/^  \([a-z][a-z-]*\)  .*/\1/p'
}

_tenure_complete() {
  local program="${COMP_WORDS[0]/#\~/$HOME}" current="${COMP_WORDS[COMP_CWORD]}" previous="${COMP_WORDS[COMP_CWORD - 1]}"
  local help word words
  local -a command=()
  COMPREPLY=()
  help="$("$program" --help 2> /dev/null)" || return 0
  # Follow commands of several words, such as "user token add".
  for word in "${COMP_WORDS[@]:1:$((COMP_CWORD - 1))}"; do
    if _tenure_commands "$help" | grep -qxF -e "${word:--}"; then
      command+=("$word")
      help="$("$program" "${command[@]}" --help 2> /dev/null)"
    fi
  done
  if [[ "$current" == -* ]]; then
    words="$(printf '%s\n' "$help" | sed -n 's/^ \{2,6\}\(-[A-Za-z], \)\{0,1\}\(--[a-z][a-z-]*\).*/\2/p')"
  elif [[ "$previous" == --* && "$help" == *" $previous="* ]]; then
    return 0 # The word is the value of an option.
  else
    words="$(_tenure_commands "$help")"
  fi
  while IFS= read -r word; do COMPREPLY+=("$word"); done < <(compgen -W "$words" -- "$current")
}

complete -o default -F _tenure_complete tenure kv
