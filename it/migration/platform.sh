# shellcheck shell=bash disable=SC2154,SC2034 # the sourcing script shares the variables
# Moves a running platform from OVN without TLS to three members with TLS, by the commands of the manual. The
# platform creates ports all the time. The sourcing script sets $folder, and defines these functions:
#
#   create_port NAME HOST   a port with a guest; succeeds if the platform has acknowledged it
#   check_ports NAME…       waits until these ports work
#   check_platform          waits until the other networks and the platform's own view are correct
#   restart_platform

readonly ovn_scheme=tcp
readonly port_interval=3 # seconds
[ "${PEER:-heddle}" = heddle ] || fail "a move has both OVN and Heddle; leave out PEER"
. "$top/it/migration/platform-lab.sh"
. "$top/it/migration/three-members.sh"

heddlectl() { "$lab" exec m1 "$members" ctl "$@"; } # "on controller"

start_site() {
  local number
  bold "$(ovn-northd --version | sed -n 's/^ovn-northd/OVN/p') with three hosts, and three members of Heddle"
  "$lab" seat ovn
  ovn=$("$lab" address ovn)
  replacements[192.0.2.5]=$ovn
  create_heddle
  start_central
  start_outside
  for number in 1 2 3; do
    start_host "$number"
    replacements[192.0.2.$((9 + number))]=$("$lab" address "m$number")
  done
  wait_for "ready controller" heddle_ready
  coproc sender { exec it/migration/traffic; }
  disown
}

admit_client() { # NAME ROLE FOLDER MACHINE…
  local place
  "$commands/heddlectl" certificates "$pki" --client "$1" >/dev/null
  echo "$2 certificate $1" >>"$folder/access"
  for place in "${@:4}"; do give_certificate "$place" "$1" "$3"; done
}

# --- Ports -------------------------------------------------------------------------------------------------------------

create_ports() { # while the file "creating" exists; only an outage excuses a refusal
  local number=0
  while [ -e "$folder/creating" ]; do
    number=$((number + 1))
    if create_port "p$number" "${hosts[number % ${#hosts[@]}]}" >>"$folder/ports.log" 2>&1; then
      echo "p$number" >>"$folder/acknowledged"
    elif [ ! -e "$folder/outage" ]; then
      echo "p$number" >>"$folder/refused"
    fi
    sleep "$port_interval"
  done
}

acknowledged() { wc -l <"$folder/acknowledged"; }

has_ports() { [ -e "$folder/refused" ] || [ "$(acknowledged)" -ge "$1" ]; } # NUMBER

check_new_ports() { # the next port of each host
  local names
  wait_for "new ports" has_ports $(($(acknowledged) + ${#hosts[@]}))
  [ ! -e "$folder/refused" ] || fail "the platform has refused $(xargs <"$folder/refused"): $(tail -n 5 "$folder/ports.log")"
  mapfile -t names < <(tail -n "${#hosts[@]}" "$folder/acknowledged")
  check_ports "${names[@]}"
}

check_all_ports() {
  local names
  mapfile -t names <"$folder/acknowledged"
  check_ports "${names[@]}"
}

outage() { # COMMAND…: the platform may refuse ports until it acknowledges one after this command
  touch "$folder/outage"
  "$@"
  wait_for "new port" has_ports $(($(acknowledged) + 1))
  rm "$folder/outage"
}

# --- The steps ---------------------------------------------------------------------------------------------------------

run_indented() { # HEADING of move-from-ovn.md
  local line
  line=$(section move-from-ovn.md "$1" | grep '^    heddlectl ')
  run_block '# on controller' "${line#    }"$'\n'
}

follow_ovn() {
  local host
  run_indented '1. Check'
  run_indented '2. Follow OVN'
  for host in "${hosts[@]}"; do vsctl "$host" set-ssl "$pki"/{"$host-key","$host",ca}.pem; done
}

move_host() { # HOST
  instruct "$1"
  on "$1" "$instruction"
  wait_for "flows of Heddle on $1" has_flows_of_heddle "$1"
}

finish() { # PAGE HEADING
  follow "$@"
  stop_central
}

restart() { # with ovn-controller, as after a reboot
  local host
  for host in "${hosts[@]}"; do on "$host" 'systemctl start ovn-controller'; done
  restart_platform
}

step() { # NAME HEADLINE COMMAND…
  bold "$2 ($SECONDS s, $(acknowledged) ports)"
  traffic step "$1"
  "${@:3}"
  check_new_ports
  check_platform
}

move_platform() { # PAGE HEADING of its finish
  local host creator
  touch "$folder"/{acknowledged,creating}
  create_ports </dev/null &
  creator=$!
  bold "Heddle follows OVN ($SECONDS s)"
  traffic step start
  follow_ovn
  for host in "${hosts[@]}"; do step "$host" "$host moves" move_host "$host"; done
  ctl migrate status
  check_healthy
  step finish "The move ends, and OVN stops" outage finish "$@"
  step restart "The platform restarts" outage restart
  rm "$folder/creating"
  wait "$creator"
  [ ! -e "$folder/refused" ] || fail "the platform has refused $(xargs <"$folder/refused")"
  bold "All $(acknowledged) acknowledged ports ($SECONDS s)"
  check_all_ports
  for host in "${hosts[@]}"; do has_flows_of_heddle "$host" || fail "ovn-controller has taken $host back"; done
  check_healthy
  judge_traffic
}

conclude() { # after the platform has deleted its networks
  check_empty "$members" nbctl
  bold "PASS: all $(acknowledged) acknowledged ports worked, and no connection ended; $SECONDS s after the start"
}
