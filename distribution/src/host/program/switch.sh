# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Connects Open vSwitch to the members, and disconnects it.

ovn_runs() { [ -e /var/run/ovn/ovn-controller.pid ]; }

# An idle ovn-controller may also run on a moved host.
belongs_to_ovn() { ovn_runs && [ -z "$(vsctl get-controller "$bridge")" ]; }

check_host() {
  command -v ovs-vsctl >/dev/null || fail "ovs-vsctl is missing; install Open vSwitch"
  vsctl show >/dev/null || fail "Open vSwitch does not answer; start it, and run this command as root"
  folder=$host_folder
  if [ "$from_ovn" = yes ]; then
    [ "$name" = "$(external_id system-id)" ] || fail "this host must keep its name, which is $(external_id system-id)"
    case $(external_id ovn-remote) in *ssl:*) fail "ovn-controller uses TLS, and would lose OVN with another certificate" ;; esac
  elif ovn_runs; then
    fail "ovn-controller runs on this host; stop it first, or add --from-ovn to prepare a move"
  fi
  [ -n "$tunnel_address" ] || tunnel_address=$(external_id ovn-encap-ip)
  [ -n "$tunnel_type" ] || tunnel_type=$(external_id ovn-encap-type)
  case $tunnel_address in *[!0-9a-fA-F:.,]*) fail "--tunnel-address must be an IP address without a prefix length" ;; esac
  case ${tunnel_type:=geneve} in
    geneve | vxlan | geneve,vxlan | vxlan,geneve) ;;
    *) fail "--tunnel-type must be geneve or vxlan" ;;
  esac
}

# Programs on the host connect to the managers that listen, as Nova and Neutron's agents do.
dialling_managers() {
  rows=$(vsctl --format=csv --data=bare --no-headings --columns=_uuid,target list Manager) && echo "$rows" | sed -n 's/,[^p].*//p'
}

is_connected() { vsctl --bare --columns=target find Manager is_connected=true | grep -q ^ssl:; }

is_configured() {
  [ "$(external_id system-id) $(external_id ovn-encap-ip) $(external_id ovn-encap-type)" = "$name $tunnel_address $tunnel_type" ] && is_connected
}

connect_host() {
  # Otherwise the next start of Open vSwitch resets the name.
  put "${host_folder%/*}/system-id.conf" "$name" 644
  set -f
  # Heddle removes marked managers with their members. The first one stays, as on a host that is set up by hand.
  mark=
  for target in $(values manager); do
    set -- "$@" -- "--id=@m$#" create Manager "target=\"$target\"" max_backoff=8000 inactivity_probe=15000 ${mark:+"$mark"} \
      -- add Open_vSwitch . manager_options "@m$#"
    mark=external_ids:heddle=manager
  done
  rows=$(dialling_managers)
  for row in $rows; do set -- "$@" -- remove Open_vSwitch . manager_options "$row"; done
  # An invitation also admits a host whose flows come from another store.
  vsctl set-ssl "$folder/key.pem" "$folder/certificate.pem" "$folder/ca.pem" "$@" -- remove Open_vSwitch . external_ids heddle-store \
    -- set Open_vSwitch . "external_ids:system-id=\"$name\"" "external_ids:ovn-encap-type=\"$tunnel_type\"" \
    "external_ids:ovn-encap-ip=\"$tunnel_address\"" >/dev/null
  set +f
}

await_connection() {
  for _ in $(seq 60); do
    if is_connected; then
      echo "The host $name has joined, with the tunnel address $tunnel_address."
      return
    fi
    sleep 1
  done
  fail "Open vSwitch is configured, but not connected to $(values manager | xargs); check the firewall and \"heddlectl problems\""
}

# The logical ports in the bridge, except those whose interfaces Heddle has made: patch ports, and ports of the host itself.
plugged_ports() {
  vsctl br-exists "$bridge" || return $(($? != 2))
  rows=$(vsctl --format=csv --data=bare --no-headings -- list-ifaces "$bridge" \
    -- --columns=name,external_ids find Port external_ids:heddle=interface -- --columns=name,type,external_ids list Interface) || return
  printf '%s\n' "$rows" | awk -F, 'NF == 1 { plugged[$1] } NF == 2 { delete plugged[$1] }
    NF > 2 && $1 in plugged && $2 != "patch" && match($0, /iface-id=[^ ]*/) { print substr($0, RSTART + 9, RLENGTH - 9) }' | tr -d '"' | paste -sd ' '
}

disconnect_host() {
  rows=$(dialling_managers)
  for row in $rows; do set -- "$@" -- remove Open_vSwitch . manager_options "$row"; done
  vsctl del-ssl "$@" -- remove Open_vSwitch . external_ids heddle-host-version heddle-kept-flows heddle-conntrack-size \
    heddle-conntrack-settings heddle-store
  ! belongs_to_ovn || return 0
  # The patch ports in the bridges of provider networks.
  set --
  patches=$(vsctl --bare --columns=name find Interface type=patch)
  for patch in $patches; do
    holder=$(vsctl iface-to-br "$patch")
    if [ "$holder" = "$bridge" ]; then
      peer=$(vsctl --if-exists get Interface "$patch" options:peer)
      [ -z "$peer" ] || set -- "$@" -- --if-exists del-port "$(echo "$peer" | tr -d '"')"
    fi
  done
  vsctl "$@" -- --if-exists del-br "$bridge"
}
