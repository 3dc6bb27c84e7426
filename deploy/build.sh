# Builds what a script needs, if it is missing or older than its sources. Scripts set $root to the checkout, and source
# this file. It runs on bash 3.2 and later.
# shellcheck shell=bash disable=SC2154

# Runs Maven without tests and linters. Its output goes to standard error, because that of many scripts is a report.
run_maven() { # CHECKOUT ARGUMENT...
  if ! command -v mvn > /dev/null; then
    echo "mvn was not found. The build needs Maven 3.10 or later." >&2
    return 1
  fi
  mvn -B -q -f "$1/pom.xml" -DskipTests "${@:2}" >&2
}

# Sets $file, $module and $sources for one of the names that build_if_outdated accepts.
describe_product() { # NAME
  sources=(pom.xml {protocol,client}/{pom.xml,src/main})
  [ "$1" = kv ] || sources+=(node/{pom.xml,src/main})
  case "$1" in
    kv) module=client ;;
    node | tests) module=node ;;
    bench | benchmarks) module=bench ;;
    peers) module=bench/peers ;;
    end-to-end) module=client/end-to-end ;;
  esac
  file="$root/$module/target/$1.jar"
  [ "$module" != bench ] || sources+=(node/harness/{pom.xml,src/main} deploy/jvm.options bench/{pom.xml,src/main})
  [ "$1" != peers ] || sources=(pom.xml bench/peers/{pom.xml,src/main})
  if [ "$1" = tests ] || [ "$1" = end-to-end ]; then
    file="$root/$module/target/test.classpath"
    sources+=(protocol/src/test node/harness/{pom.xml,src/main} node/src/test/{java,resources})
  fi
  [ "$1" != end-to-end ] || sources+=({bench,"$module"}/{pom.xml,src})
}

# Each NAME is a jar (kv, node, bench, benchmarks or peers), "tests" or "end-to-end". These stand for the test classes
# of node and of client/end-to-end, and the list of their libraries in target/test.classpath. Returns 1 if the build
# fails.
build_if_outdated() { # NAME...
  local name file module sources files=() modules="" arguments=(package) is_missing=no newer="" begun status=0
  for name in "$@"; do
    describe_product "$name"
    files+=("$file")
    modules="$modules${modules:+,}$module"
    if [ -f "$file" ]; then newer="$newer$(cd "$root" && find "${sources[@]}" -newer "$file" -type f)"; else is_missing=yes; fi
    case "$name" in
      peers) arguments+=(-Ppeers) ;;
      tests | end-to-end)
        arguments+=(dependency:build-classpath -Dmaven.test.skip=false -Dmdep.outputFile=target/test.classpath)
        ;;
    esac
  done
  [ "$is_missing" = yes ] || [ -n "$newer" ] || return 0
  if [ "$is_missing" = no ] && ! command -v mvn > /dev/null; then
    echo "Some sources are newer than the jars, but mvn was not found. Using the existing jars." >&2
    return 0
  fi

  echo "Building Tenure. This takes a minute or two, plus the first downloads." >&2
  begun="$(mktemp)"
  # Maven does not rewrite a file whose sources are newer but unchanged, so without the touch the next run would build
  # again.
  if run_maven "$root" "${arguments[@]}" -pl "$modules" -am; then touch -r "$begun" "${files[@]}"; else status=1; fi
  rm -f "$begun"
  return "$status"
}

# Builds node.jar, kv.jar and the SDK of another commit of this repository in a new directory.
build_commit() { # COMMIT DIRECTORY
  mkdir "$2" && git -C "$root" archive "$1" | tar -x -C "$2" || return 1
  run_maven "$2" package -pl client,node -am -Dlint.skip -Dmaven.javadoc.skip
}
