# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Revokes the key, and removes what the join has set up. The key goes after all steps that need it.

check_leaving_host() {
  vsctl show >/dev/null || fail "Open vSwitch does not answer; start it, and run this command as root"
  bridge=$(external_id ovn-bridge)
  : "${bridge:=br-int}"
  if [ "$force" = no ] && ! belongs_to_ovn; then
    ports=$(plugged_ports)
    [ -z "$ports" ] || fail "$bridge still has these ports: $ports; move them, or add --force"
    condition=unless-last-gateway
  fi
}

revoke_own_key() {
  for server in $(values http); do
    # The certificate may have expired, or be that of the key before an interrupted join.
    if certify_own "$server" && { [ "$key" = joining ] || ! openssl x509 -in certificate.pem -checkend 0 >/dev/null; }; then publish "$key"; fi
    ! tell "$server" leave "$condition" || return 0
    [ "$status" != 403 ] || [ "$force" = yes ] || fail "$complaint"
    warn "$complaint"
  done
  return 1
}

undo_join() {
  condition=
  [ "$type" != host ] || check_leaving_host
  if ! revoke_own_key; then
    [ "$force" = yes ] || fail "no member has revoked the key; repeat this later, or add --force"
    echo "The key is still valid. Run \"heddlectl revoke $name\"."
  fi
  remove_units
  if [ "$type" = host ]; then
    disconnect_host
    remove_ipsec
    ! is_root || ! is_host_folder || rm -f "$root_ca"
  fi
}

leave() {
  shift
  parse_options ' --folder --force ' "$@"
  enter_folder
  lock_folder
  if [ -e key.pem ]; then
    read_identity
    undo_join
  elif [ -e joining ]; then
    type=machine name=$(values name joining)
    [ "$force" = yes ] || fail "a join was interrupted; repeat it, or add --force and run \"heddlectl revoke $name\""
  elif grep -qsx -e 'type host' -e 'type client' cluster; then
    type=$(values type) name=$(values name)
  else
    echo "$folder has no key."
    return
  fi
  rm -rf joining joining.pem .joining.new .joining.pem.new .key.pem.new .ca.pem.new .certificate.pem.new .cluster.new .heddle-join.new
  rm -f key.pem
  sync .
  rm -f certificate.pem ca.pem reloaded .reloaded.new heddle-join cluster
  echo "The $type $name has left."
}
