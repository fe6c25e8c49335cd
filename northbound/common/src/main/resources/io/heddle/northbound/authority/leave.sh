# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Revokes the key, and removes what the join has set up.

revoke_own_key() {
  for server in $(values http); do
    if tell leave ''; then return; fi
  done
  return 1
}

leave() {
  folder=$(dirname "$0")
  type=$(values type) name=$(values name)
  if [ "$type" = host ]; then
    vsctl show >/dev/null || fail "Open vSwitch does not answer; start it, and run this command as root"
    bridge=$(external_id ovn-bridge)
    : "${bridge:=br-int}"
    ports=$(interfaces 2>/dev/null | sed -n 's/.* iface-id=//p' | tr -d '"' | tr '\n' ' ')
    [ -z "$ports" ] || [ -n "$1" ] || belongs_to_ovn || fail "$bridge still has these ports: ${ports% }; move them, or add --force"
  fi
  if ! revoke_own_key; then
    [ -n "$1" ] || fail "no member has revoked the key; repeat this later, or add --force"
    echo "The key is still valid. Run \"heddlectl revoke $name\"."
  fi
  remove_units "$(renewing_unit).timer" "$(renewing_unit).service"
  if [ "$type" = host ]; then
    remove_units heddle-flows.service
    disconnect_host
    if [ -e "$ipsec_files/certs/heddle.pem" ]; then
      vsctl remove Open_vSwitch . other_config certificate private_key ca_cert
      rm "$ipsec_files"/*/heddle*.pem
    fi
  fi
  for file in ca.pem certificate.pem key.pem cluster heddle-join; do rm -f "$folder/$file"; done
  echo "The $type $name has left."
}
