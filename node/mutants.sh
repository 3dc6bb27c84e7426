#!/usr/bin/env bash
# Adds known bugs (mutants) to the product, one at a time, and checks that the test which each one names fails.
#
#   node/mutants.sh [NAME...]              all mutants in node/src/test/mutants, or the named ones
#   node/mutants.sh --explored [NAME...]   the same with the explorer, for the mutants that have an "Explored:" line
#
# A mutant survives if its test passes, fails without the mutant too, or takes more than a minute. It also survives if
# it does not apply or compile. The source files are never changed. docs/internals/testing.md describes the file format.
#
# Exit code 0: all mutants were killed; 1: a mutant survived or the build failed; 2: bad arguments.
# TENURE_TEST_CLASSPATH: the libraries of the node's tests. If it is set, Maven does not run, and the classes in
# each target must be up to date. Each Maven run of this script leaves a suitable value in node/target/test.classpath.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
cd "$root"
# shellcheck source=deploy/build.sh
. "$root/deploy/build.sh"

for argument in "$@"; do
  if [ "$argument" != --explored ] && [ ! -f "node/src/test/mutants/$argument.mutant" ]; then
    echo "usage: node/mutants.sh [--explored] [NAME...]; there is no mutant \"$argument\", the names are" >&2
    for file in node/src/test/mutants/*.mutant; do basename "$file" .mutant >&2; done
    exit 2
  fi
done

# The end-to-end tests take longer to build, so they are built only if a chosen mutant names one.
needs_end_to_end() { # ARGUMENT...
  local name killer names=()
  for name in "$@"; do [ "$name" = --explored ] || names+=("$name"); done
  [ "${#names[@]}" -gt 0 ] || return 0
  for name in "${names[@]}"; do
    killer=$(sed -n 's/^Killed by: \([A-Za-z0-9]*\).*/\1/p' "node/src/test/mutants/$name.mutant")
    [ -z "$(find client/end-to-end/src -name "$killer.java")" ] || return 0
  done
  return 1
}

libraries=${TENURE_TEST_CLASSPATH:-}
if [ -z "$libraries" ]; then
  if needs_end_to_end "$@"; then build_if_outdated end-to-end; else build_if_outdated tests; fi
  libraries=$(cat node/target/test.classpath)
fi

java=java
if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then java="$JAVA_HOME/bin/java"; fi

# Each mutant's classes run too briefly for the optimizing compiler to pay off.
flags=(-ea -Dtest.log=OFF -XX:+UseParallelGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=256m)
# Agrona and Chronicle use internals of the JDK.
read -ra opens <<< "$(sed -n '/<test.opens>/,/<\/test.opens>/s/^ *--/--/p' pom.xml | tr '\r\n' '  ')"
flags+=("${opens[@]}")

classes=
for module in node node/harness client client/end-to-end protocol; do
  classes=$classes$PWD/$module/target/test-classes:$PWD/$module/target/classes:
done

work=$(mktemp -d "${TMPDIR:-/tmp}/mutants.XXXXXX")
trap 'rm -rf "$work"' EXIT
cd node # Maven runs the tests here, too.
"$java" "${flags[@]}" -Djava.io.tmpdir="$work" -cp "$classes$libraries" io.tenure.mutants.MutantRunner "$work" "$@"
