# shellcheck shell=bash disable=SC2154,SC2034 # it/migration/migration shares the variables
# Heddle as a single controller without TLS, on the seat "heddle". three-members.sh has the same functions and variables.

readonly scheme=tcp server_keys=() client_keys=()

create_heddle() {
  "$lab" seat heddle
  start_heddle
}

start_heddle() {
  rm -f "$HEDDLE_DATA/run/console"
  setsid "$lab" exec heddle "$commands/heddle" run >>"$folder/controller.log" 2>&1 </dev/null &
  controller=$!
  disown
}

heddle_ready() { controller_ready; }

heddlectl() { "$lab" exec heddle "$commands/heddlectl" "$@"; }

print_heddlectl() { echo "it/lab/lab exec heddle $commands/heddlectl"; }

crash_heddle() {
  echo "Heddle is killed in the middle of the move."
  kill -9 "$(controller_pid)"
  while [ -n "$(controller_pid)" ]; do sleep 0.1; done
  start_heddle
}
