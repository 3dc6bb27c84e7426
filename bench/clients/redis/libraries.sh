# shellcheck shell=bash disable=SC2154
# Fetches the Redis client libraries into `built`. Sourced after cluster.sh; the caller sets `root` and `programs`.

built="$root/bench/target/redis-clients"

main_class() { # CLIENT
  case "$1" in jedis*) echo JedisJob ;; lettuce*) echo LettuceJob ;; spring) echo SpringJob ;; esac
}

fetch() { # CLIENT: does nothing if its libraries are up to date
  case "$1" in
    node-redis | ioredis)
      if cmp -s "$programs/package.json" "$built/npm.done"; then return; fi
      mkdir -p "$built/npm" && cp "$programs/package.json" "$built/npm" \
        && (cd "$built/npm" && timeout --foreground 300 npm install --ignore-scripts --no-audit --no-fund) \
        && cp "$programs/package.json" "$built/npm.done"
      ;;
    jedis* | lettuce* | spring)
      if [ ! "$built/$1.path" -nt "$programs/pom.xml" ]; then
        rm -rf "$built/$1.path" "${built:?}/$1"
        MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1" timeout --foreground 300 mvn -B -q -ntp -f "$programs/pom.xml" -P "$1" \
          dependency:build-classpath "-Dmdep.outputFile=$built/$1.path" || return
      fi
      local class
      class="$(main_class "$1")"
      if [ -f "$built/$1/$class.class" ] && [ -z "$(find "$programs" -name '*.java' -newer "$built/$1/$class.class")" ]; then return; fi
      "${java}c" "${small_jvm[@]/#/-J}" -proc:none -cp "$(cat "$built/$1.path")" -sourcepath "$programs" -d "$built/$1" \
        "$programs/$class.java"
      ;;
  esac
}
