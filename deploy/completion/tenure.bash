# shellcheck shell=bash
# Completes the commands and options of tenure and kv. To turn it on, add this line to ~/.bashrc:
#   source /opt/tenure/completion/tenure.bash
# For zsh, add the same line to ~/.zshrc, after this one:
#   autoload -U +X compinit bashcompinit && compinit && bashcompinit
# The words come from --help, so they always match the installed version. Other arguments complete to file names.

_tenure_complete() {
  local program="${COMP_WORDS[0]/#\~/$HOME}" current="${COMP_WORDS[COMP_CWORD]}" help commands word words command=""
  COMPREPLY=()
  help="$("$program" --help 2> /dev/null)" || return 0
  commands="$(printf '%s\n' "$help" | sed -n 's/^  \([a-z][a-z-]*\)  .*/\1/p')"
  for word in "${COMP_WORDS[@]:1:$((COMP_CWORD - 1))}"; do
    if [ -z "$command" ] && printf '%s\n' "$commands" | grep -qxF -e "${word:--}"; then command="$word"; fi
  done
  if [[ "$current" == -* ]]; then
    [ -z "$command" ] || help="$("$program" "$command" --help 2> /dev/null)"
    words="$(printf '%s\n' "$help" | sed -n 's/^ \{2,6\}\(-[A-Za-z], \)\{0,1\}\(--[a-z][a-z-]*\).*/\2/p')"
  elif [ -z "$command" ] && [ "${COMP_WORDS[COMP_CWORD - 1]}" != --conf ]; then
    words="$commands"
  else
    return 0
  fi
  while IFS= read -r word; do COMPREPLY+=("$word"); done < <(compgen -W "$words" -- "$current")
}

complete -o default -F _tenure_complete tenure kv
