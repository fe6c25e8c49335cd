# shellcheck shell=bash disable=SC2154,SC2034 # the sourcing script shares the variables
# The lab for a platform that follows the manual. The sourcing script sets $folder, and defines stop_platform.
#
# OVN=25.03 takes that version instead of this machine's. DISTRIBUTION names an unpacked distribution (default .run/heddle).

readonly lab=$top/it/lab/lab kernel=
export LAB_PREFIX=${LAB_PREFIX:-pl$$} LAB_RUN=${LAB_RUN:-/run/heddle-lab} LAB_OWNER=$$
HEDDLE_COMMANDS=${DISTRIBUTION:-$run/heddle}/bin
. "$top/it/lab/controller.sh"
. "$top/it/migration/site.sh"
. "$top/it/migration/steps.sh"
. "$top/it/migration/guide.sh"

open_lab() {
  [ "$(id -u)" = 0 ] || fail "needs root, for network namespaces"
  mkdir -p "$run"
  exec 6>"$folder.lock"
  flock -n 6 || fail "it is running already in this working tree"
  choose_ovn
  rm -rf "$folder"
  mkdir -p "$folder"
  trap 'take_down close_platform' EXIT
  trap 'exit 130' INT TERM HUP
  "$lab" up
}

close_platform() {
  rm -f "$folder/creating"
  heddlectl problems >"$folder/problems" 2>&1
  stop_platform
}

check() { # WHAT COMMAND…: waits until it succeeds
  wait_for "success of '$1'" "${@:2}"
  echo "ok    $1"
}

check_healthy() { check "Heddle reports no problem" prints_nothing controller 'heddlectl problems'; }

check_empty() { # OVN-NBCTL…
  local left
  left=$("$@" ls-list -- lr-list)
  [ -z "$left" ] || fail "the northbound database still has $left"
  echo "ok    the northbound database has no networks left"
}
