# shellcheck shell=bash disable=SC2154 # the sourcing script sets $work
# Strangers learn, change and reach nothing in the cluster of production.md, where vm1 and vm2 have their leases.

refused() { # WHAT COMMAND…
  ! "${@:2}" >"$work/output" 2>&1 || fail "$1: $(cat "$work/output")"
}

counter() { # VM NAME: shows what has arrived, even if no reply returns
  in_network "$1" nstat --ignore --noupdate --zeros "$2" | awk 'NR == 2 {print $2}'
}

# This script's own network namespace is that machine. It has made itself a certificate with the name of a host.
uninvited_machine() {
  local key=$work/stranger-key.pem certificate=$work/stranger.pem ca=$work/hv1/root/etc/openvswitch/heddle/ca.pem port
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=hv1 -keyout "$key" -out "$certificate" 2>/dev/null
  for port in 6640 6653 6646 50051; do
    timeout 60 openssl s_client -quiet -key "$key" -cert "$certificate" -connect "192.0.2.11:$port" </dev/null >"$work/received" 2>"$work/output" || true
    grep -q 'CN *= *m1' "$work/output" || fail "port $port has no TLS: $(cat "$work/output")"
    [ ! -s "$work/received" ] || fail "port $port answers a stranger"
  done
  for port in 6641 6642; do
    refused "port $port serves plain TCP" ovsdb-client --timeout=30 list-dbs "tcp:192.0.2.11:$port"
    refused "port $port serves a stranger" ovsdb-client --timeout=30 -p "$key" -c "$certificate" -C "$ca" list-dbs "ssl:192.0.2.11:$port"
  done
  refused "a stranger reads the metrics" curl -fsSk --noproxy '*' https://192.0.2.11:9653/metrics
  refused "a stranger reads the page" curl -fsSk --noproxy '*' https://192.0.2.11:9654/data/topology
  refused "a stranger lists rows" curl -fsSk --noproxy '*' -d '{}' https://192.0.2.11:9655/v1/Northbound/List
  grep -q 401 "$work/output" || fail "the HTTP API does not ask for credentials: $(cat "$work/output")"
}

local_user() {
  local nobody=(setpriv --reuid nobody --regid nogroup --clear-groups env -C / HOME=/tmp)
  on m1 "${nobody[@]}" heddlectl --version >/dev/null
  refused "a local user lists ports" on m1 "${nobody[@]}" heddlectl port list
  refused "a local user removes a port" on m1 "${nobody[@]}" heddlectl --server 192.0.2.11 port remove vm1
  refused "a local user reads a member's files" on m1 "${nobody[@]}" ls /var/lib/heddle/cluster
  refused "a local user reads a host's key" on hv1 "${nobody[@]}" cat /etc/openvswitch/heddle/key.pem
}

careless_neighbour() { # ADDRESS: that of vm1
  local before
  before=$(counter vm1 IcmpInEchos)
  await 'vm2 has its link-local address' in_network vm2 sh -c 'ip -6 address show dev eth0 -tentative | grep fe80'
  in_network vm2 python3 -c 'import socket
s = socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6)
s.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
s.sendto(bytes([134, 0, 0, 0, 64, 8, 7, 8]) + bytes(8), ("ff02::1", 0, 0, socket.if_nametoindex("eth0")))'
  in_network vm2 ip address add 10.0.1.1/32 dev eth0
  refused "vm2 has the router's address" in_network vm2 ping -c 2 -W 1 -I 10.0.1.1 "$1"
  in_network vm2 ip address del 10.0.1.1/32 dev eth0
  [ "$(counter vm1 IcmpInEchos)" = "$before" ] || fail "vm2 sends from the router's address"
  in_network vm2 ping -q -c 1 -w 30 "$1" >/dev/null
  [ "$(counter vm1 IcmpInEchos)" -gt "$before" ] || fail "vm1 does not count pings"
  [ "$(counter vm1 Icmp6InRouterAdvertisements)" = 0 ] || fail "vm1 gets the router advertisement of vm2"
}

# As in the tutorial, hv1 plays the machine outside.
machine_in_the_uplink() { # ADDRESS: that of vm1
  local before
  on hv1 ovs-vsctl add-br br-ex -- set Bridge br-ex datapath_type=netdev -- set Open_vSwitch . external_ids:ovn-bridge-mappings=public:br-ex
  in_network hv1 sh -ec 'ip address add 198.51.100.254/24 dev br-ex; ip link set br-ex up; ip route add 10.0.1.0/24 via 198.51.100.9'
  on m1 'heddlectl uplink add public 198.51.100.254/24 --pool 198.51.100.9-198.51.100.99 --hosts hv1 &&
    heddlectl network connect web public --wait installed' >/dev/null
  in_network vm1 ip route add 198.51.100.0/24 via 10.0.1.1
  await 'vm1 reaches the outside' in_network vm1 ping -c 1 -W 1 198.51.100.254
  before=$(counter vm1 IcmpInEchos)
  refused "the outside reaches vm1" in_network hv1 ping -c 2 -W 1 "$1"
  [ "$(counter vm1 IcmpInEchos)" = "$before" ] || fail "packets of the outside arrive at vm1"
}

among_strangers() { # ADDRESS: that of vm1
  local history
  bold "A machine without an invitation, a local user, a careless VM and a machine in the uplink"
  history=$(on m1 heddlectl history)
  uninvited_machine
  local_user
  careless_neighbour "$1"
  [ "$(on m1 heddlectl history)" = "$history" ] || fail "a stranger has changed rows"
  machine_in_the_uplink "$1"
}
