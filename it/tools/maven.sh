# shellcheck shell=bash disable=SC2154 # the sourcing script sets $top, common.sh $run
# Runs Maven for the scripts. Source this file after common.sh, in the top folder.

maven() { ./mvnw -B "$@" 2>&1 7>&- </dev/null; }

progress() { # of Maven's thousands of lines, shows one for each module that it compiles, and the errors
  local line downloads=0
  grep --line-buffered -aE '^\[INFO\] (Compiling [0-9]+ source|Downloaded from|BUILD FAILURE)|^\[ERROR\]|^\[WARNING\] /' |
    while IFS= read -r line; do
      if [[ $line != *'Downloaded from'* ]]; then
        echo "${line#'[INFO] '}"
      elif ((++downloads % 100 == 0)); then
        echo "  $downloads files downloaded"
      fi
    done || true
}
