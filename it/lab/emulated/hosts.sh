# shellcheck shell=bash disable=SC2154 # it/lab/lab sets the variables
# `lab host --kernel`: a host on an emulated machine, so that Open vSwitch has the datapath of a real Linux kernel. The
# processor needs no support for virtual machines. The host's VMs are network namespaces of this machine, because
# emulated programs are slow. Each is connected by a tap with offloads on, as under libvirt. Sourced by it/lab/lab.

readonly emulated=$here/../../.run/emulated/${LAB_DEBIAN:-12} # what ./prepare makes
readonly emulator=qemu-system-x86 # as Linux shortens its name
readonly cards=6 # for VMs and wires
readonly boot_timeout=$((LAB_TIMEOUT * 8))

is_emulated() { [ -e "$state/hosts/$1/emulated" ]; }

not_emulated() { ! is_emulated "$1" || fail "$command: not with the emulated host $1"; }

# Taps cannot be added to a running machine, and one that was used is gone with its network namespace.
connect_card() { # HOST DEVICE NAME OTHER_DEVICE: from DEVICE in the emulated host to OTHER_DEVICE in the namespace of NAME
  local used=$state/hosts/$1/cards card
  card=$(cat "$used")
  [ "$card" -lt "$cards" ] || fail "the emulated host $1 has only $cards network cards for VMs and wires over its life"
  echo $((card + 1)) >"$used"
  ip -n "$(namespace net)" link set "$card-$1" netns "$(namespace "$3")" name "$4"
  ask "$1" ip link set "eth$((card + 2))" name "$2" up
}

ask() ( # HOST COMMAND…: runs it on an emulated host, with its output and exit status
  exec 3<>"/dev/tcp/$(cat "$state/hosts/$1/management")/22" ||
    fail "the emulated host $1 does not answer: $(tail -n 100 "$state/hosts/$1/log/"{console,emulator})"
  shift
  printf '%s\n' "${*@Q}" >&3
  while IFS= read -r line <&3; do printf '%s\n' "$line"; done
  [[ $line == *$'\001'* ]] || fail "the emulated host ended while it ran $*"
  printf '%s' "${line%$'\001'*}"
  exit "${line##*$'\001'}"
)

boot() { # HOST MTU
  local name=$1 dir=$state/hosts/$1 card
  touch "$dir/emulated"
  echo 0 >"$dir/cards"
  "$here/emulated/prepare" >&2
  [ ! -e "$dir/disk" ] || "$here/emulated/prepare-disk" >&2
  [ ! -e "$dir/offload" ] || "$here/emulated/prepare-offload" >&2
  ip -n "$(namespace net)" tuntap add dev "m-$name" mode tap
  ip -n "$(namespace net)" tuntap add dev "u-$name" mode tap
  ip -n "$(namespace net)" link set "m-$name" master management up
  ip -n "$(namespace net)" link set "u-$name" mtu "$2" master underlay up
  for ((card = 0; card < cards; card++)); do ip -n "$(namespace net)" tuntap add dev "$card-$name" mode tap; done
  start_emulator "$name" "$2"
  await_boot "$name"
}

# On a busy machine the kernel would find that no timer works, and panic: hence no_timer_check.
start_emulator() { # HOST MTU
  local name=$1 dir=$state/hosts/$1 mac card more=() kernel=$emulated/vmlinuz
  [ ! -e "$dir/offload" ] || kernel=$emulated/../vmlinuz-offload
  mac=$(awk -F . '{printf "52:54:%02x:%02x", $3, $4}' "$dir/management")
  for ((card = 0; card < cards; card++)); do
    more+=(-netdev "tap,id=c$card,ifname=$card-$name,script=no,downscript=no")
    more+=(-device "virtio-net-pci,romfile=,netdev=c$card,mac=$mac:01:0$card")
  done
  [ ! -e "$dir/disk" ] || more+=(-drive "file=$emulated/disk,format=raw,if=virtio,snapshot=on")
  inside net qemu-system-x86_64 -daemonize -pidfile "$dir/run/$emulator.pid" -nodefaults -no-reboot -display none \
    -M pc,accel=tcg -cpu max -m 512 -serial "file:$dir/log/console" \
    -netdev "tap,id=m,ifname=m-$name,script=no,downscript=no" -device "virtio-net-pci,netdev=m,mac=$mac:00:01" \
    -netdev "tap,id=u,ifname=u-$name,script=no,downscript=no" -device "virtio-net-pci,netdev=u,mac=$mac:00:02" "${more[@]}" \
    -kernel "$kernel" -initrd "$emulated/initrd" \
    -append "console=ttyS0 quiet panic=-1 no_timer_check nosoftlockup mitigations=off \
      management=$(cat "$dir/management")/22 underlay=$(cat "$dir/underlay") mtu=$2" \
    </dev/null >"$dir/log/emulator" 2>&1 9>&- || fail "no machine can be emulated: $(cat "$dir/log/emulator")"
  echo "$out_of_memory_score" >"/proc/$(daemon_pid "$name" "$emulator")/oom_score_adj" || true
}

await_boot() { # HOST: waits until it takes commands
  local end=$((SECONDS + boot_timeout)) log=$state/hosts/$1/log
  until ask "$1" true 2>/dev/null; do
    [ -n "$(daemon_pid "$1" "$emulator")" ] || fail "the emulated host $1 ended while it started: $(tail -n 40 "$log/console" "$log/emulator")"
    [ "$SECONDS" -lt "$end" ] || fail "the emulated host $1 does not start within $boot_timeout s: $(tail -n 5 "$log/console")"
    sleep 0.2
  done
}
