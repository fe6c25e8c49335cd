# shellcheck shell=bash disable=SC2154 # it/kubernetes/cluster sets the variables
# The cluster of KERNEL=1: n1 and n2 are machines in QEMU, so that they have the kernel's datapath, SCTP and WireGuard.
# The processor needs no support for virtual machines. Emulated programs are slow, so the control plane and Heddle's
# controller are on n3, in namespaces. link0 has the MTU 1450 and all traffic; link1 (198.18.0.0/24) only carries the
# orders of the checks. Sourced by it/kubernetes/cluster.

is_emulated() { [ "$control" = n3 ] && [[ $1 == n[12] ]]; }

adapt_links() { # after the start of n3 and out
  local link
  for link in out-eth0 n3-eth0 n3-eth1; do
    ip -n "$prefix-net" link set "$link" mtu 1450 master link0
    ip -n "$prefix-${link%-*}" link set "${link#*-}" mtu 1450
  done
  cable out 100 1
  ip -n "$prefix-out" address add 198.18.0.100/24 dev eth1
}

# Without vnet_hdr, the links carry complete packets that must fit the MTU. With norandmaps, QEMU translates the code of
# a library only once. On a busy machine the kernel would find that no timer works: hence no_timer_check.
start_emulated() { # NODE
  local link cards=()
  mkdir -p "$state/$1"
  [ -e "$state/$1/disk" ] || cp --sparse=always "$state/emulated/disk" "$state/$1/disk"
  for link in 0 1; do
    ip -n "$prefix-net" tuntap add dev "$1-eth$link" mode tap
    ip -n "$prefix-net" link set "$1-eth$link" mtu 1450 master "link$link" up
    cards+=(-netdev "tap,id=c$link,ifname=$1-eth$link,script=no,downscript=no,vnet_hdr=off")
    cards+=(-device "virtio-net-pci,romfile=,netdev=c$link,mac=02:00:00:00:0$link:1${1#n}")
  done
  "$here/cluster" enclose "$1" nsenter --net="/run/netns/$prefix-net" qemu-system-x86_64 -daemonize -pidfile "$state/$1/emulator" \
    -nodefaults -no-reboot -display none -M pc,accel=tcg -cpu qemu64,+rdrand -m 1280 "${cards[@]}" \
    -chardev "file,id=log,append=on,path=$state/$1/boot.log" -serial chardev:log \
    -drive "file=$state/$1/disk,format=raw,if=virtio,cache=unsafe" -kernel "$state/emulated/vmlinuz" -initrd "$state/emulated/initrd" \
    -append "console=ttyS0 quiet panic=-1 no_timer_check nosoftlockup tsc=reliable mitigations=off norandmaps init_on_alloc=0 name=$1"
}

stop_emulated() { # NODE
  local link
  if grep -qsxF "$(cat "$state/$1/emulator" 2>/dev/null)" <(ip netns pids "$prefix-net" 2>/dev/null); then
    kill -9 "$(cat "$state/$1/emulator")"
  fi
  rm -f "$state/$1/emulator"
  for link in 0 1; do ip -n "$prefix-net" link delete "$1-eth$link" 2>/dev/null || true; done
}

ask() { # NODE COMMAND…: runs it by it/lab/emulated/agent
  local address=198.18.0.1${1#n} reply
  shift
  reply=$(nsenter --net="/run/netns/$prefix-out" socat -t "$patience" - "TCP:$address:22,connect-timeout=30" <<<"${*@Q}")
  [[ $reply == *$'\001'* ]] || fail "no result of $*"
  printf '%s' "${reply%$'\001'*}"
  exit "${reply##*$'\001'}"
}
