#!/usr/bin/env bash
# Checks the browser console: ESLint, the type checker, and tests that drive headless Chromium against real clusters on
# loopback.
#
#   bench/console.sh [--keys N]          the number of keys in the test of a large cluster (default: 50000)
#                    [--only PATTERN]    runs only the tests whose names match, without the linters
#                    [--lint]            runs only the linters
#                    [--lint-example]    runs only the linters, on the JavaScript program in client/examples
#                    [--screenshots DIR] writes pictures of every view instead, in several states and themes
#
# It needs the jars (mvn package -DskipTests), Node.js 26 or later with npm, and Chromium: in the PATH, or named by
# CHROMIUM. The tools of bench/clients/console/package.json are installed into bench/target.
# Exit code 0: all checks passed; 1: one failed; 2: they could not run.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
checks="$root/bench/clients/console"
tools="$root/bench/target/console"

give_up() { # WHY
  echo "console.sh: $1" >&2
  exit 2
}

job=all
argument=""
while [ $# -gt 0 ]; do
  case "$1" in
    --help | -h) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p;}' "$0"; exit 0 ;;
    --keys) [[ "${2:-}" =~ ^[1-9][0-9]{3,6}$ ]] || give_up "$1 needs a number from 1000 to 9999999"; export CONSOLE_KEYS="$2"; shift ;;
    --only | --screenshots) [ -n "${2:-}" ] || give_up "$1 needs a value"; job="${1#--}"; argument="$2"; shift ;;
    --lint | --lint-example) job="${1#--}" ;;
    *) give_up "unknown argument: $1; see --help" ;;
  esac
  shift
done

command -v npm > /dev/null || give_up "npm was not found. Install Node.js 26 or later."
if [[ "$job" != lint* ]]; then
  # The complete browser spends two seconds of CPU time on the window of each test.
  if command -v chromium-headless-shell > /dev/null; then CHROMIUM="${CHROMIUM:-chromium-headless-shell}"; fi
  CHROMIUM="$(command -v "${CHROMIUM:-chromium}")" || give_up "Chromium was not found. Install it, or set CHROMIUM to the browser's path."
  export CHROMIUM
  [ -f "$root/node/target/node.jar" ] || give_up "the jars are missing. Build them with: mvn package -DskipTests"
fi

if ! cmp -s "$checks/package.json" "$tools/installed.json"; then
  mkdir -p "$tools"
  cp "$checks/package.json" "$tools"
  (cd "$tools" && npm install --engine-strict --ignore-scripts --no-audit --no-fund --loglevel error) || give_up "npm could not install the tools"
  cp "$checks/package.json" "$tools/installed.json"
fi
# Node.js looks for packages next to the script that imports them.
ln -sfn ../../target/console/node_modules "$checks/node_modules"

lint() (
  cd "$root"
  node "$checks/api-types.js" > "$tools/api.d.ts"
  "$tools/node_modules/.bin/tsc" --project "$checks" || exit 1
  "$tools/node_modules/.bin/eslint" --max-warnings 0 --config "$checks/eslint.config.js" node/src/main/resources bench/clients/console || exit 1
  echo "console.sh: the linters found nothing"
)

lint_example() (
  cd "$root"
  "$tools/node_modules/.bin/tsc" --project bench/clients/other-languages || exit 1
  "$tools/node_modules/.bin/eslint" --max-warnings 0 --config "$checks/eslint.config.js" client/examples/javascript
)

run_tests() { # OPTION...
  node --test --test-concurrency=1 --test-reporter=spec "$@" "$checks"/*.test.js
}

case "$job" in
  all) lint; run_tests ;;
  lint) lint ;;
  lint-example) lint_example ;;
  only) run_tests --test-name-pattern="$argument" ;;
  screenshots) node "$checks/screenshots.js" "$argument" ;;
esac
