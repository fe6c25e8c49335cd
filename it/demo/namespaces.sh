# shellcheck shell=bash disable=SC2154,SC2034 # it/demo/demo sets and uses the variables
# The demo's hosts and VMs as network namespaces of the lab. dummy.sh has the same functions.

readonly lab=it/lab/lab datapath=netdev
readonly success="$packets of $packets packets went from vm1 to vm2 and back through Geneve"

start_lab() {
  "$lab" up --ovsdb-port "$ovsdb_port"
  touch "$folder/lab-is-ours"
}

send_pings() { # writes the first two tunnel packets to tunnel.txt, and fails if a ping is lost
  wait_for "reply from vm2 to vm1" "$lab" exec vm1 ping -n -c 1 -W 1 10.0.0.2
  "$lab" exec net timeout "$patience" tcpdump -n -vv -c 2 -i u-hv1 udp port 6081 and less 300 >"$folder/tunnel.txt" 2>"$folder/tcpdump.log" &
  local capture=$!
  wait_for "packet capture" grep -q 'listening on' "$folder/tcpdump.log"
  shown "$lab" exec vm1 ping -n -c "$packets" -i 0.1 10.0.0.2 | tee "$folder/ping.txt"
  wait "$capture"
  grep -q "^$packets packets transmitted, $packets received, 0% packet loss" "$folder/ping.txt"
}

watch_pings() { # fails unless a capture follows further pings, and the counters have the first ones
  "$lab" exec vm1 ping -n -i 0.2 -w "$patience" 10.0.0.2 >/dev/null &
  local ping=$!
  bold "More pings, as a capture counts them on both hosts"
  shown "${commands#"$top/"}/heddlectl" capture blue-1 blue-2 --seconds 1 --quiet | tee "$folder/capture.txt"
  kill "$ping"
  bold "The traffic of the ports"
  wait_for "traffic of blue-1" counted
  shown "${commands#"$top/"}/heddlectl" top --once | sed -n '1p;/^TRAFFIC/,/^$/p'
  grep -q 'and all reached blue-2' "$folder/capture.txt"
}

counted() { "$commands/heddlectl" top --once | grep -q '^blue-1 .* [1-9][0-9.]* k\?B '; }

# No servers run, so an accepted connection ends with the receiver's reset.
# shellcheck disable=SC2016 # the VM's shell expands it
readonly client='while sleep 2; do
  for target; do
    case $target in
      */*) timeout 0.3 bash -c ": >/dev/tcp/$target" ;;
      *) ping -n -c 1 -W 0.3 "$target" ;;
    esac
  done
done'

connects() { # VM ROUTER_MAC TARGET…: until the lab ends. A target is an address to ping, or ADDRESS/PORT for TCP
  setsid "$lab" exec "$1" bash -c "$client" client "${@:3}" >/dev/null 2>&1 </dev/null &
  disown # so that the shell does not report its end
}

suggestions() {
  cat <<END
  $lab exec vm1 ping 10.0.0.2             pings from a VM
  ${commands#"$top/"}/heddlectl capture web-1 db-1  follows real packets; Ctrl-C tells where they are lost
  ${commands#"$top/"}/heddlectl top                 shows who uses the bandwidth
  $lab help                               how to add hosts and VMs, move VMs and kill daemons
END
}
