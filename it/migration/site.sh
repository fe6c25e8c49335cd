# shellcheck shell=bash disable=SC2154,SC2034 # it/migration/migration shares the variables
# The deployment of OVN that it/migration/migration moves. The moves of platforms use its hosts, with their own networks.
#
#   outside 198.51.100.100 -- VLAN 100 -- pub -- router lr0 -- sw0 192.168.0.0/24: a1 a2 a3
#                                                           +- sw1 192.168.1.0/24: b1 b2 b3
#                                                           +- sw2 192.168.2.0/24: c2
#
# The digit of a VM is that of its host. hv3 is the active gateway, hv2 its standby. OVN's databases run on the seat
# "ovn".

readonly hosts=(hv1 hv2 hv3)

nb() { ovn-nbctl --db="unix:$folder/nb.sock" --timeout="$patience" "$@"; }
sb() { ovn-sbctl --db="unix:$folder/sb.sock" --timeout="$patience" "$@"; }

# The emulated machine has no OVN. Its ovn-controller runs on a seat, and reaches Open vSwitch through relays.
on() { # HOST COMMAND: runs a line of shell, as an administrator of the host would
  local place=$1 dir=$LAB_RUN/$LAB_PREFIX/hosts/$1
  [ "$1" != "$kernel" ] || place=ovn
  nsenter --net="/run/netns/$LAB_PREFIX-$place" env PATH="$top/it/migration/bin:$PATH" \
    OVS_RUNDIR="$dir/run" OVN_RUNDIR="$dir/run" OVS_LOGDIR="$dir/log" OVN_LOGDIR="$dir/log" sh -c "$2"
}

relay() { # HOST SOCKET PORT
  "$lab" exec "$1" sh -c "setsid socat TCP-LISTEN:$3,fork,nodelay UNIX-CONNECT:/run/openvswitch/$2 >/dev/null 2>&1 &"
  "$lab" exec ovn setsid -f socat "UNIX-LISTEN:$LAB_RUN/$LAB_PREFIX/hosts/$1/run/$2,fork" \
    "TCP:$("$lab" address "$1"):$3,nodelay,retry=50,interval=0.1" </dev/null >/dev/null 2>&1
}

start_central() {
  local name port=6641 options=(--detach --no-chdir -vconsole:off -vsyslog:off)
  for name in nb sb; do
    [ -e "$folder/$name.db" ] || ovsdb-tool create "$folder/$name.db" "$schemas/ovn-$name.ovsschema"
    "$lab" exec ovn ovsdb-server "$folder/$name.db" "${options[@]}" --remote="punix:$folder/$name.sock" \
      --remote="p$scheme:$((port++))" "${server_keys[@]}" --unixctl="$folder/$name.ctl" --log-file="$folder/$name.log"
  done
  nb init
  sb init
  "$lab" exec ovn ovn-northd "${options[@]}" --ovnnb-db="unix:$folder/nb.sock" --ovnsb-db="unix:$folder/sb.sock" \
    --unixctl="$folder/northd.ctl" --log-file="$folder/northd.log"
}

stop_central() {
  ovs-appctl -t "$folder/northd.ctl" exit
  ovs-appctl -t "$folder/nb.ctl" exit
  ovs-appctl -t "$folder/sb.ctl" exit
}

# A packet is lost if it passes one controller's cached flow before connection tracking, and finds none after it. Each
# revalidation deletes those of ICMPv6, so this is not rare. Without the cache, a packet sees one controller's tables.
disable_cache() { "$lab" exec "$1" ovs-vsctl set Open_vSwitch . other_config:flow-limit=0; }  # HOST
enable_cache() { "$lab" exec "$1" ovs-vsctl remove Open_vSwitch . other_config flow-limit; } # HOST

# Before 3.1.3, the userspace datapath aborts if a packet matches an entry of ct(commit,nat(src)) that has expired and
# is not yet deleted (Open vSwitch's commit 1116459b3ba8). OVN uses that action only if the datapath offers it.
avoid_conntrack_abort() { # HOST
  [[ $(ovs-vswitchd --version) =~ \)\ 3\.1\.[0-2]($|[^0-9]) ]] || return 0
  "$lab" exec "$1" ovs-appctl dpif/set-dp-features br-int ct_zero_snat false
}

start_host() { # NUMBER
  local host=hv$1 type=netdev options=()
  [ "$host" != "$kernel" ] || { type=system && options=(--kernel); }
  [ "$scheme" = tcp ] || options=(--ssl "$("$members" keys "$host")")
  "$lab" host "$host" "192.0.2.$1" --no-join --bridge "${options[@]}"
  "$lab" wire "$host" outside
  "$lab" exec outside ip link set "to-$host" master lan
  # The manager is that of another program on the host, as with Neutron.
  "$lab" exec "$host" ovs-vsctl set Bridge br-int fail_mode=secure -- set-manager ptcp:6640:127.0.0.1 \
    -- add-br br-ex -- set Bridge br-ex datapath_type="$type" -- add-port br-ex to-outside tag=100 \
    -- set Open_vSwitch . external_ids:{"system-id=$host","hostname=$host","ovn-remote=$scheme:$ovn:6642"} \
    external_ids:ovn-{encap-type=geneve,"encap-ip=192.0.2.$1",bridge-mappings=phys:br-ex,"bridge-datapath-type=$type"}
  if [ "$host" = "$kernel" ]; then
    relay "$host" db.sock 7001
    relay "$host" br-int.mgmt 7002
    # shellcheck disable=SC2016 # the host expands it
    "$lab" exec "$host" sh -c 'renice -n -20 -p $(grep -l revalidator /proc/*/task/*/comm | cut -d / -f 5)
      ovs-appctl vlog/set bridge:warn'
  else
    "$lab" steady "$host"
    disable_cache "$host"
    avoid_conntrack_abort "$host"
  fi
  on "$host" 'systemctl start ovn-controller'
}

start_outside() {
  "$lab" seat outside
  "$lab" exec outside sh -ec 'ip link add lan address 0c:00:00:00:00:64 type bridge; ethtool -K lan tx off >/dev/null
    ip address add 198.51.100.100/24 dev lan; ip link set lan up'
}

mac() { printf '0a:00:00:00:%s:1%s' "0${1:0:1}" "${1:1}"; } # VM
subnet() { echo $((16#${1:0:1} - 10)); }                    # VM → its switch's number
ipv4() { echo "192.168.$(subnet "$1").1${1:1}"; }           # VM

add_vm() { # VM HOST
  local number addresses
  number=$(subnet "$1")
  addresses="$(mac "$1") $(ipv4 "$1") fd00:$number::1${1:1}"
  nb --id=@port create Logical_Switch_Port name="$1" addresses="\"$addresses\"" port_security="\"$addresses\"" \
    dhcpv4_options="${dhcp[number]}" -- add Logical_Switch "sw$number" ports @port -- add Port_Group vms ports @port >/dev/null
  "$lab" vm "$1" "$2" "$1" "$(mac "$1")" "$(ipv4 "$1")/24,fd00:$number::1${1:1}/64" \
    --gateway "192.168.$number.1" --gateway "fd00:$number::1"
  # An emulated host is without a controller for up to ten seconds, in which nothing confirms the router.
  [ "$2" != "$kernel" ] || "$lab" exec "$1" sh -c 'echo 30 >/proc/sys/net/ipv6/neigh/eth0/ucast_solicit'
}

attach() { # SWITCH MAC NETWORK…
  nb ls-add "$1" -- lrp-add lr0 "lr0-$1" "${@:2}" -- lsp-add "$1" "$1-lr0" -- lsp-set-type "$1-lr0" router \
    -- lsp-set-addresses "$1-lr0" router -- lsp-set-options "$1-lr0" "router-port=lr0-$1" nat-addresses=router
}

build_network() {
  local number vm allowed='icmp || tcp.dst == 7000'
  dhcp=()
  # A deleted switch gives OVN's tunnel keys a history, so that Heddle would not choose the same ones by chance.
  nb --wait=sb ls-add gone
  nb --wait=sb lr-add lr0 -- pg-add vms
  for number in 2 0 1; do
    attach "sw$number" "0e:00:00:00:00:0$number" "192.168.$number.1/24" "fd00:$number::1/64"
    dhcp[number]=$(nb create DHCP_Options cidr="192.168.$number.0/24" options:lease_time=3600 \
      options:{server_id,router}="192.168.$number.1" "options:server_mac=\"0e:00:00:00:00:0$number\"")
  done
  attach pub 0e:00:00:00:00:09 198.51.100.1/24
  nb ls-del gone -- lsp-add pub phys -- lsp-set-type phys localnet -- lsp-set-addresses phys unknown \
    -- lsp-set-options phys network_name=phys -- set Logical_Switch_Port phys tag_request=100 \
    -- lrp-set-gateway-chassis lr0-pub hv3 20 -- lrp-set-gateway-chassis lr0-pub hv2 10
  for vm in a3 a1 a2 b2 b1 b3 c2; do add_vm "$vm" "hv${vm:1}"; done
  nb acl-add vms from-lport 1001 'inport == @vms && ip' drop -- acl-add vms to-lport 1001 'outport == @vms && ip' drop \
    -- acl-add vms from-lport 1002 "inport == @vms && ($allowed || udp.dst == 67)" allow-related \
    -- acl-add vms to-lport 1002 "outport == @vms && ($allowed)" allow-related
  nb lr-route-add lr0 0.0.0.0/0 198.51.100.100 -- lr-nat-add lr0 snat 198.51.100.1 192.168.0.0/16 \
    -- lr-nat-add lr0 dnat_and_snat 198.51.100.11 192.168.1.11 b1 0e:00:00:00:01:11 \
    -- lr-nat-add lr0 dnat_and_snat 198.51.100.12 192.168.1.12 -- lr-nat-add lr0 dnat 198.51.100.13 192.168.1.13
  nb lb-add inner 10.96.0.1:7000 192.168.0.12:7000,192.168.0.13:7000 tcp -- ls-lb-add sw0 inner \
    -- lb-add outer 198.51.100.50:7000 192.168.0.11:7000,192.168.2.12:7000 tcp -- lr-lb-add lr0 outer
  nb qos-add sw0 from-lport 10 'inport == "a1"' rate=100000
  nb --wait=hv sync
}
