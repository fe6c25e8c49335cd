# shellcheck shell=bash disable=SC2154 # the sourcing script sets $top, common.sh $run
# Runs a Java program of it/src/test that tries the packaged cluster, such as the storm. Source this file after common.sh.
# Such a program is a client like heddlectl, so it needs no other jar. Several can share a working tree.

distribution=$(readlink -f "${DISTRIBUTION:-$run/heddle}")
readonly distribution client=$distribution/lib/heddlectl/heddlectl.jar quick=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC)
failed=()

prepare_trials() { # FOLDER CLASS [NICENESS]: the folder gets the logs
  [ -x "$distribution/bin/heddle" ] || fail "$distribution is no unpacked distribution"
  [ "$(id -u)" = 0 ] || fail "needs root, for network namespaces"
  use_jdk
  trials=$1 main_class=$2 niceness=${3:-0}
  mkdir -p "$trials"
  classes=$(mktemp -d "$trials/classes.XXXXXX")
  trap 'rm -rf "$classes"' EXIT
  # A trial may take hours, so it runs from a copy that later builds do not change.
  cp -r "$top/it/target/test-classes/io" "$classes" || fail "the tests are not built; run it/tools/build --classes"
}

trial() { # NAME ARGUMENT…: the program gets a new folder and the distribution before these. A failure adds NAME to $failed
  local folder
  folder=$(mktemp -d "$trials/$1.XXXX")
  # In a session of its own it has a share of the processors to itself, so its calls are not late on a busy machine.
  setsid sh -c 'echo -10 2>/dev/null >/proc/self/autogroup; exec "$@"' sh nice -n "$niceness" \
    "$JAVA_HOME/bin/java" "${quick[@]}" -Xmx400m --sun-misc-unsafe-memory-access=allow -cp "$classes:$client" \
    "$main_class" "$folder" "$distribution" "${@:2}" > >(tee -i "$folder/story") 2>&1 &
  program=$!
  trap 'kill "$program"; wait "$program" || exit 130' INT TERM HUP
  if wait "$program"; then
    [ "${KEEP:-0}" != 0 ] || rm -rf "$folder"
  else
    echo "The logs are in ${folder#"$top/"}."
    failed+=("$1")
  fi
}
