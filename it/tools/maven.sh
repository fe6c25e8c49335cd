# shellcheck shell=bash disable=SC2154 # the sourcing script sets $top, common.sh $run
# Runs Maven for the scripts. Source this file after common.sh, in the top folder.

# Exists since a run that compiled only the changed files, and not the classes that use them.
readonly partial_mark=$run/partial.mark

maven() { ./mvnw -B "$@" 2>&1 7>&- </dev/null; }

progress() { # of Maven's thousands of lines, shows one for each module and test class, and the errors
  local line downloads=0
  grep --line-buffered -aE '^\[INFO\] (Building .*\[[0-9]+/[0-9]+\]|Downloaded from|BUILD )|^(BENCH|ROTATION=|\[ERROR\])|^\[WARNING\] /|Flakes:|Tests run:.*Time elapsed:' |
    while IFS= read -r line; do
      if [[ $line != *'Downloaded from'* ]]; then
        echo "${line#'[INFO] '}"
      elif ((++downloads % 100 == 0)); then
        echo "  $downloads files downloaded"
      fi
    done
}

discard_classes() { # MARK: deletes each folder with a class that is newer than this file; all folders if it is missing
  local classes
  for classes in {.,northbound}/*/target/{classes,test-classes}; do
    [ -d "$classes" ] || continue
    if [ ! -e "$1" ] || [ -n "$(find "$classes" -name '*.class' -newer "$1" -print -quit)" ]; then
      rm -rf "$classes"
      [[ $classes = */test-classes ]] || rm -rf "${classes%/*}/generated-sources/annotations"
    fi
  done
}

begin_build() {
  take_build_lock
  use_jdk
  [ ! -e "$partial_mark" ] || discard_classes "$partial_mark"
  rm -f "$partial_mark"
}
