# shellcheck shell=bash disable=SC2154 # the sourcing script shares the variables
# The containers and networks of the scripts "incus" and "move" beside this file. These create the network "uplink", on
# which $beyond answers, and define `outside COMMAND…`, which runs there.
#
#   uplink -+- red 10.0.1.0/24:   web and app; a forward to web, and a load balancer for both
#           +- green 10.0.2.0/24: db; a peer of red, with an ACL that closes port 81

readonly system=$top/it/incus/host forward=198.51.100.225 balancer=198.51.100.226

incus() { "$system" exec "${machine:-hv1}" timeout "$patience" incus --quiet "$@" </dev/null; }

boot() { "$system" boot "$1" "$(files "$1")"; } # HOST

stop_platform() {
  local host
  for host in "${hosts[@]}"; do "$system" halt "$host"; done
}

add_storage() { # and the image "busybox"
  incus storage create default dir
  incus profile device add default root disk path=/ pool=default
  "$top/it/incus/image" >"$("$system" root hv1)/root/image.tar.gz"
  incus image import /root/image.tar.gz --alias busybox
}

launch() { # NAME NETWORK HOST [OPTION…]; the host is empty without a cluster
  incus launch busybox "$1" --network "$2" ${3:+--target "$3"} "${@:4}"
}

build_networks() { # HOST HOST HOST
  incus network set uplink ipv4.routes=198.51.100.224/28
  incus network create red --type=ovn network=uplink ipv4.address=10.0.1.1/24 ipv4.nat=true ipv6.address=fd00:1::1/64 ipv6.nat=true
  incus network create green --type=ovn network=uplink ipv4.address=10.0.2.1/24 ipv4.nat=true ipv6.address=fd00:2::1/64 ipv6.nat=true
  launch web red "$1" --device eth0,ipv4.address=10.0.1.201
  launch db green "$2" --device eth0,ipv4.address=10.0.2.202
  launch app red "$3" --device eth0,ipv4.address=10.0.1.203
  incus network peer create red to-green green
  incus network peer create green to-red red
  incus network acl create guarded
  incus network acl rule add guarded ingress action=allow protocol=tcp destination_port=80,7000
  incus network acl rule add guarded ingress action=allow protocol=icmp4
  incus network acl rule add guarded egress action=allow
  incus network set green security.acls=guarded
  incus network forward create red "$forward" target_address=10.0.1.201
  incus network load-balancer create red "$balancer"
  incus network load-balancer backend add red "$balancer" web 10.0.1.201
  incus network load-balancer backend add red "$balancer" app 10.0.1.203
  incus network load-balancer port add red "$balancer" tcp 80 web,app
}

ipv6() { incus list "^$1\$" --columns 6 --format csv | grep -o 'fd00[0-9a-f:]*'; } # CONTAINER

# The identifier of a ping is its process number, which would be the same in all containers. The userspace datapath's NAT keeps it.
pings() { # CONTAINER ADDRESS
  incus exec "$1" -- sh -ec "echo $RANDOM >/proc/sys/kernel/ns_last_pid; ping -c 1 -W 1 $2; exit"
}

fetches() { [ "$(incus exec "$1" -- timeout 3 wget -qO- "http://$2/")" = "$3" ]; } # CONTAINER ADDRESS ANSWER

fetches_by_ipv6() { fetches "$1" "[$(ipv6 "$2")]" "$2"; } # CLIENT SERVER

is_refused() { [[ $(incus exec "$1" -- timeout 3 wget -qO- "http://$2/" 2>&1) == *refused* ]]; } # CONTAINER ADDRESS

is_served() { [ "$(outside curl --noproxy '*' -sm 3 "http://$1/")" = "$2" ]; } # ADDRESS ANSWER

knows_gateway() { [[ $(incus network info red) == *'Chassis: hv'* ]]; }

works() { # CONTAINER in red [ITS ADDRESS]
  incus exec "$1" -- udhcpc -fqn -T 1 -s /bin/true && fetches web "${2:-$1.incus}" "$1" && fetches "$1" 10.0.2.202 db && pings "$1" "$beyond"
}

check_ports() { # CONTAINER…
  local name
  for name in "$@"; do check "$name has DHCP and a name in DNS, and reaches a peer network and the outside" works "$name"; done
}

check_platform() {
  check_ports app
  check "containers get IPv6 addresses, and reach each other" fetches_by_ipv6 web app
  check "an ACL rejects a connection" is_refused web 10.0.2.202:81
  check "a forward leads to its container" is_served "$forward" web
  check "a load balancer uses one back end" is_served "$balancer" web
  check "and the other one" is_served "$balancer" app
  check "Incus finds the gateway in the southbound database" knows_gateway
}

dismantle() {
  local names
  incus network acl rule add guarded ingress action=allow protocol=tcp destination_port=81
  check "a new rule opens the ACL" fetches web 10.0.2.202:81 db
  incus restart --force app
  # Incus 6.0.4 takes the DNS row of a stopped container from the switch and does not put it back, with OVN too.
  check "a restarted container has DHCP, and reaches its network, a peer and the outside" works app 10.0.1.203
  mapfile -t names < <(incus list --columns n --format csv)
  incus delete --force "${names[@]}"
  incus network peer delete red to-green
  incus network peer delete green to-red
  incus network delete red
  incus network delete green
  incus network acl delete guarded
}
