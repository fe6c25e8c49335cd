# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Connects Open vSwitch to the members, and disconnects it.

ovn_runs() { [ -e /var/run/ovn/ovn-controller.pid ]; }

# An idle ovn-controller may also run on a moved host.
belongs_to_ovn() { ovn_runs && [ -z "$(vsctl get-controller "$bridge")" ]; }

check_host() {
  command -v ovs-vsctl >/dev/null || fail "ovs-vsctl is missing; install Open vSwitch"
  vsctl show >/dev/null || fail "Open vSwitch does not answer; start it, and run this command as root"
  folder=${OVS_SYSCONFDIR:-/etc}/openvswitch/heddle
  if [ "$from_ovn" = yes ]; then
    [ "$name" = "$(external_id system-id)" ] || fail "this host must keep its name, which is $(external_id system-id)"
    case $(external_id ovn-remote) in *ssl:*) fail "ovn-controller uses TLS, and would lose OVN with another certificate" ;; esac
  elif ovn_runs; then
    fail "ovn-controller runs on this host; stop it first, or add --from-ovn to prepare a move"
  fi
  : "${tunnel_address:=$(external_id ovn-encap-ip)}" "${tunnel_type:=$(external_id ovn-encap-type)}"
  case $tunnel_address in *[!0-9a-fA-F:.,]*) fail "--tunnel-address must be an IP address without a prefix length" ;; esac
  case ${tunnel_type:=geneve} in
    geneve | vxlan | geneve,vxlan | vxlan,geneve) ;;
    *) fail "--tunnel-type must be geneve or vxlan" ;;
  esac
}

# Programs on the host connect to the managers that listen, as Nova and Neutron's agents do.
dialling_managers() {
  vsctl --format=csv --data=bare --no-headings --columns=_uuid,target list Manager | sed -n 's/,[^p].*//p'
}

is_connected() { vsctl --bare --columns=target find Manager is_connected=true | grep -q ^ssl:; }

is_configured() {
  [ "$(external_id system-id) $(external_id ovn-encap-ip) $(external_id ovn-encap-type)" = "$name $tunnel_address $tunnel_type" ] && is_connected
}

connect_host() {
  # Otherwise the next start of Open vSwitch resets the name.
  (umask 022 && echo "$name" >"$folder/../system-id.conf")
  set -f
  # Heddle removes marked managers with their members. The first one stays, as on a host that is set up by hand.
  mark=
  for target in $(values manager); do
    set -- "$@" -- "--id=@m$#" create Manager "target=\"$target\"" max_backoff=8000 inactivity_probe=15000 ${mark:+"$mark"} \
      -- add Open_vSwitch . manager_options "@m$#"
    mark=external_ids:heddle=manager
  done
  for row in $(dialling_managers); do set -- "$@" -- remove Open_vSwitch . manager_options "$row"; done
  vsctl set-ssl "$folder/key.pem" "$folder/certificate.pem" "$folder/ca.pem" "$@" \
    -- set Open_vSwitch . "external_ids:system-id=\"$name\"" "external_ids:ovn-encap-type=\"$tunnel_type\"" \
    "external_ids:ovn-encap-ip=\"$tunnel_address\"" >/dev/null
  schedule
  for _ in $(seq 60); do
    if is_connected; then
      echo "The host $name has joined, with the tunnel address $tunnel_address."
      return
    fi
    sleep 1
  done
  fail "Open vSwitch is configured, but not connected to $(values manager | xargs); check the firewall and \"heddlectl problems\""
}

disconnect_host() {
  for row in $(dialling_managers); do set -- "$@" -- remove Open_vSwitch . manager_options "$row"; done
  vsctl del-ssl "$@"
  ! belongs_to_ovn || return 0
  # The patch ports in the bridges of provider networks.
  set --
  for patch in $(vsctl --bare --columns=name find Interface type=patch); do
    if [ "$(vsctl iface-to-br "$patch")" = "$bridge" ]; then
      set -- "$@" -- --if-exists del-port "$(vsctl get Interface "$patch" options:peer | tr -d '"')"
    fi
  done
  vsctl "$@" -- --if-exists del-br "$bridge"
}
