# shellcheck shell=bash disable=SC2154,SC2034 # it/demo/demo sets and uses the variables
# The demo's hosts on the dummy datapath, which needs no rights. namespaces.sh has the same functions.

readonly lab=it/demo/dummy-lab datapath=dummy
readonly success="on the dummy datapath, $packets echo requests and $packets replies went between vm1 and vm2 through Geneve"
export HEDDLE_OVSDB_ADDRESS=127.0.0.1 HEDDLE_OPENFLOW_ADDRESS=127.0.0.1

start_lab() {
  echo "Open vSwitch uses its dummy datapath, because $obstacle."
  echo "The controller, the flows and the tunnel are real. The VMs are only ports, into which the demo injects packets."
  "$lab" up --ovsdb-port "$ovsdb_port"
}

has_received() { [ "$("$lab" received "$1" "$2" | wc -l)" -ge "$3" ]; } # VM FILTER COUNT

# The first packets are lost while the hosts install their flows and resolve each other's tunnel addresses.
probe() {
  "$lab" send vm1 0a:00:00:00:00:02 10.0.0.2/9
  "$lab" send vm2 0a:00:00:00:00:01 10.0.0.1/9
  has_received vm1 tcp 1 && has_received vm2 tcp 1
}

send_pings() { # writes the first two tunnel packets to tunnel.txt, and fails if a ping is lost
  local count
  wait_for "packets between vm1 and vm2" probe
  for ((count = 1; count <= packets; count++)); do
    "$lab" send vm1 0a:00:00:00:00:02 10.0.0.2
    wait_for "echo request $count at vm2" has_received vm2 'icmp[icmptype] = icmp-echo' "$count"
    "$lab" send vm2 0a:00:00:00:00:01 10.0.0.1 --reply
    wait_for "echo reply $count at vm1" has_received vm1 'icmp[icmptype] = icmp-echoreply' "$count"
  done
  "$lab" received hv1 -vv -c 2 geneve and icmp and host 10.0.0.1 >"$folder/tunnel.txt"
  shown "$lab" received vm2 icmp
}

connects() { # VM ROUTER_MAC TARGET…: until the lab ends. A target is an address to ping, or ADDRESS/PORT for TCP
  local target
  while sleep 2; do
    for target in "${@:3}"; do "$lab" send "$1" "$2" "$target" || exit; done
  done >/dev/null 2>&1 </dev/null &
}

suggestions() {
  cat <<END
  $lab send vm1 0a:00:00:00:00:02 10.0.0.2
  $lab received vm2                shows the packets that a VM has got
END
}
