# shellcheck shell=bash disable=SC2154 # the sourcing script sets $folder, common.sh $run
# Runs a controller for the scripts. Source this file after common.sh, with the script's folder as $folder. The
# controller's data is in $folder/data and its output in $folder/controller.log.

export HEDDLE_DATA=$folder/data
# The folder with heddle, heddlectl and heddle-console.
readonly commands=${HEDDLE_COMMANDS:-$run/heddle/bin}
readonly patience=120 # seconds, for each step that waits for another program; start.timeout is as long

controller_pid() { # → the process that uses the data folder, or nothing
  local pid file
  pid=$(cat "$HEDDLE_DATA/lock" 2>/dev/null) || return 0
  [ -n "$pid" ] || return 0
  # The file outlives its process, and another process may get the same pid. Only Heddle has the file open.
  for file in "/proc/$pid/fd/"*; do
    if [ "$(readlink "$file")" = "$(readlink -f "$HEDDLE_DATA/lock")" ]; then
      printf '%s' "$pid"
      return 0 # the 0 matters: in an EXIT trap a bare return has the status of what led there
    fi
  done
}

start_controller() { # sets $controller, its process
  # In a session of its own, so that Ctrl-C reaches only the script, which then stops the controller.
  setsid "$commands/heddle" run >"$folder/controller.log" 2>&1 </dev/null &
  controller=$!
  disown # so that the shell does not report a killed controller
}

controller_ready() { [ -e "$HEDDLE_DATA/run/console" ]; }

stop_controller() {
  local pid tries
  pid=$(controller_pid)
  [ -n "$pid" ] || return 0
  kill -TERM "$pid" 2>/dev/null || true
  for ((tries = patience * 10; tries > 0; tries--)); do
    [ -n "$(controller_pid)" ] || return 0
    [ "$tries" -gt $((patience * 5)) ] || kill -9 "$pid" 2>/dev/null || true
    sleep 0.1
  done
  fail "the controller, process $pid, does not stop"
}

wait_for() { # WHAT COMMAND…: repeats the command until it succeeds
  local what=$1 end=$((SECONDS + patience))
  shift
  until "$@" >/dev/null 2>&1; do
    if ! kill -0 "$controller" 2>/dev/null; then
      tail -n 20 "$folder/controller.log" >&2
      fail "the controller stopped while $(basename "$0") waited for $what"
    fi
    if [ "$SECONDS" -gt "$end" ]; then
      tail -n 20 "$folder/controller.log" >&2
      "$commands/heddle-console" heddle:problems >&2 || true
      fail "no $what within $patience s; the controller's log is in ${HEDDLE_DATA#"$top/"}/log"
    fi
    sleep 0.2
  done
}
