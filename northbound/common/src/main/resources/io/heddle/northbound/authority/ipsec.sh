# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Gives the host's certificate to strongSwan.

ipsec_files=${OVS_SYSCONFDIR:-/etc}/ipsec.d

# ovs-monitor-ipsec cannot read the name in a certificate from 0.3.0.
serves_ipsec() { openssl x509 -noout -subject -nameopt RFC2253 -in "$folder/certificate.pem" | grep -q 'CN=.*,'; }

# AppArmor lets strongSwan read only its own folders, and it takes one authority from each file.
update_ipsec() {
  [ "$type" = host ] && [ -e "$ipsec_files/certs/heddle.pem" ] && serves_ipsec || return 0
  cp "$folder/key.pem" "$ipsec_files/private/heddle.pem"
  cp "$folder/certificate.pem" "$ipsec_files/certs/heddle.pem"
  rm -f "$ipsec_files"/cacerts/heddle-*.pem
  csplit -sz -f "$ipsec_files/cacerts/heddle-" -b %d.pem "$folder/ca.pem" /BEGIN/ '{*}'
  if ipsec status >/dev/null 2>&1; then
    ipsec rereadall
    reply=$(ipsec reload 2>&1) || fail "strongSwan has not taken the new certificate: $reply"
  fi
}

use_for_ipsec() {
  folder=$(dirname "$0")
  type=$(values type) name=$(values name)
  [ "$type" = host ] || fail "only the certificate of a host serves IPsec"
  [ -d "$ipsec_files/cacerts" ] || fail "strongSwan is missing; install openvswitch-ipsec"
  [ "$(stat -c %u "$folder")" = 0 ] || fail "renewals run as the owner of $folder, and only root can pass them on to strongSwan"
  serves_ipsec || fail "the certificate is too old for this; upgrade all members, and run \"$0 renew\""
  touch "$ipsec_files/certs/heddle.pem"
  etc=${ipsec_files%/*}
  # ovs-monitor-ipsec rewrites ipsec.secrets, and declares each key there as RSA.
  printf ': ECDSA %s\ninclude %s\n' "$ipsec_files/private/heddle.pem" "$etc/ipsec.secrets" >"$etc/ipsec.heddle.secrets"
  # A failed negotiation would be repeated only after 165 s.
  printf 'charon {\n plugins {\n  stroke {\n   secrets_file = %s\n  }\n  kernel-netlink {\n   xfrm_acq_expires = 10\n  }\n }\n}\n' \
    "$etc/ipsec.heddle.secrets" >"$etc/strongswan.d/heddle.conf"
  chmod 644 "$etc/strongswan.d/heddle.conf"
  update_ipsec
  vsctl set Open_vSwitch . "other_config:certificate=$ipsec_files/certs/heddle.pem" \
    "other_config:private_key=$ipsec_files/private/heddle.pem" "other_config:ca_cert=$ipsec_files/cacerts/heddle-0.pem"
  echo "IPsec has the certificate of $name. After the first time, run \"systemctl restart openvswitch-ipsec\"."
}
