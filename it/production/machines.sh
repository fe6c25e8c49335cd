# shellcheck shell=bash disable=SC2154 # the sourcing script sets $top, $run, $work and $release
# Machines that systemd boots in namespaces. They end with the caller's namespace of processes.

. "$top/it/lab/cgroups.sh"
declare -A init

begin_machines() {
  rm -rf "$work"
  mkdir -p "$work"
  ip link add switch up type bridge
  ip address add 192.0.2.1/24 dev switch
  mkdir "$work/groups"
  mount -t cgroup2 heddle "$work/groups"
  group=$(mktemp -d "$work/groups/heddle.XXXXXX")
  trap end_machines EXIT
}

end_machines() { end_group "$group"; }

# Becomes systemd. The machine gets no devices but the usual ones, and cannot change the shared kernel's settings.
enter_root() { # ROOT NAME
  set -e
  cd "$1"
  hostname "$2"
  mount -t proc proc proc
  mount --bind -o ro proc/sys proc/sys
  mount --bind proc/sys/net proc/sys/net
  mount -o remount,bind,rw proc/sys/net
  mount -t sysfs -o ro sysfs sys
  mount -t cgroup2 heddle sys/fs/cgroup
  # Open vSwitch's start would load its module, which the userspace datapath does not need.
  mount -t tmpfs heddle sys/module
  mount -t tmpfs -o mode=755 heddle dev
  mkdir -p sys/module/openvswitch dev/net dev/pts
  mount -t devpts -o newinstance,ptmxmode=666 heddle dev/pts
  ln -s pts/ptmx dev/ptmx
  for device in null zero full random urandom tty net/tun; do cp -a "/dev/$device" "dev/$device"; done
  pivot_root . mnt
  hash -r
  umount --lazy /mnt
  mount --make-rshared /
  exec env -i container=heddle /lib/systemd/systemd --system --unit=multi-user.target --show-status=no
}
export -f enter_root

boot() { # NAME ROLE ADDRESS
  local root=$work/$1/root parent
  mkdir -p "$work/$1"/{root,changes,overlay} "$group/$1"
  mount -t overlay heddle -o "lowerdir=$run/systems/$2-$release,upperdir=$work/$1/changes,workdir=$work/$1/overlay" "$root"
  echo "$1" >"$root/etc/hostname"
  printf '%s\n' '127.0.0.1 localhost' "127.0.1.1 $1" >"$root/etc/hosts"
  tr -d - </proc/sys/kernel/random/uuid >"$root/etc/machine-id"
  : >"$root/etc/resolv.conf"
  ln -s /dev/null "$root/etc/systemd/system/getty.target"
  (
    echo "$BASHPID" >"$group/$1/cgroup.procs"
    exec unshare --mount --uts --ipc --net --pid --cgroup --fork bash -c 'enter_root "$@"' boot "$root" "$1"
  ) </dev/null &
  parent=$!
  disown
  await "$1 starts" pgrep --parent "$parent" --exact systemd
  init[$1]=$(pgrep --parent "$parent" --exact systemd)
  echo "${init[$1]}" >"$work/$3"
  ip link add "$1" up master switch type veth peer name eth0 netns "${init[$1]}"
  in_network "$1" ip address add "$3/24" dev eth0
  in_network "$1" ip link set eth0 up
  # The userspace datapath completes no checksums.
  ethtool -K "$1" tx off >/dev/null
  in_network "$1" ethtool -K eth0 tx off >/dev/null
  await "$1 boots" on "$1" systemctl is-active multi-user.target
}

on() { # MACHINE COMMAND…: as root, in its home folder
  nsenter --target "${init[$1]}" --mount --uts --ipc --net --pid --cgroup -- \
    /usr/bin/env -i PATH=/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root DEBIAN_FRONTEND=noninteractive sh -c "cd && ${*:2}" </dev/null
}

in_network() { nsenter --target "${init[$1]}" --net -- "${@:2}"; }

await() { # WHAT COMMAND…
  local end=$((SECONDS + 180))
  until "${@:2}" >"$work/output" 2>&1; do
    [ "$SECONDS" -lt "$end" ] || fail "timeout before $1: $(cat "$work/output")"
    sleep 2
  done
}

# The userspace datapath needs the tunnel address on a bridge.
use_userspace() { # HOST ADDRESS
  on "$1" ovs-vsctl set Open_vSwitch . external_ids:ovn-bridge-datapath-type=netdev \
    -- add-br br-phys -- set Bridge br-phys datapath_type=netdev -- add-port br-phys eth0
  in_network "$1" sh -ec "ip address flush eth0; ip link set eth0 arp off; ip address add $2/24 dev br-phys; ip link set br-phys up
    sysctl -qw net.ipv4.conf.eth0.rp_filter=1 net.ipv4.conf.all.rp_filter=0"
}

start_vm() { # NAME HOST INTERFACE: a network namespace with a cable to the host
  unshare --net sleep infinity &
  init[$1]=$!
  disown
  await "$1 starts" test ! "/proc/${init[$1]}/ns/net" -ef /proc/self/ns/net
  in_network "$2" ip link add "$3" up type veth peer name eth0 netns "${init[$1]}"
  in_network "$1" ethtool -K eth0 tx off >/dev/null
}

lease() { # VM MAC → its address
  local address
  in_network "$1" ip link set eth0 address "$2" up
  address=$(in_network "$1" busybox udhcpc -i eth0 -nq -t 30 -s /bin/true 2>&1 | sed -n 's/.*lease of \([0-9.]*\) obtained.*/\1/p')
  [[ $address == 10.0.1.* ]] || fail "$1 got no lease"
  in_network "$1" ip address replace "$address/24" dev eth0
  echo "$address"
}

# Three members, and two hosts with one VM each.
start_cloud() {
  local n
  begin_machines
  bold "Booting five machines with Debian $release"
  for n in 1 2 3; do
    boot "m$n" member "192.0.2.1$n"
  done
  for n in 1 2; do
    boot "hv$n" host "192.0.2.2$n"
    use_userspace "hv$n" "192.0.2.2$n"
    start_vm "vm$n" "hv$n" "tap$n"
  done
}

connected() { # HOST NUMBER: of members, with both protocols
  local table states
  for table in Manager Controller; do
    states=$(on "$1" ovs-vsctl --bare --columns=is_connected list $table) || return
    [ "$(grep -c true <<<"$states")" = "$2" ] || return
  done
}
