# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Gives the host's certificate to strongSwan.

ipsec_files=$etc/ipsec.d

# The owner of another folder can write any type and CA there.
uses_ipsec() { is_host_folder && [ -e "$ipsec_files/certs/heddle.pem" ]; }

# AppArmor lets strongSwan read only its own folders, and it takes one authority from each file.
update_ipsec() {
  uses_ipsec || return 0
  count=0 authority=''
  while read -r line || [ -n "$line" ]; do
    authority=${authority:+$authority$newline}$line
    case $line in -----END*)
      put "$ipsec_files/cacerts/heddle-$count.pem" "$authority"
      count=$((count + 1)) authority=''
      ;;
    esac
  done <ca.pem
  [ $count != 0 ] || fail "cannot read $folder/ca.pem"
  rm -f "$ipsec_files"/cacerts/heddle-["$count"-9].pem
  put "$ipsec_files/private/heddle.pem" "$(cat key.pem)"
  put "$ipsec_files/certs/heddle.pem" "$(cat certificate.pem)"
  if ipsec status >/dev/null 2>&1; then
    ipsec rereadall
    reply=$(ipsec reload 2>&1) || fail "strongSwan has not taken the new certificate: $reply"
  fi
}

use_for_ipsec() {
  [ $# = 1 ] || fail "ipsec takes no options"
  enter_folder
  lock_folder
  read_identity
  is_host_folder || fail "only the certificate of the host in $host_folder serves IPsec"
  [ -d "$ipsec_files/cacerts" ] || fail "strongSwan is missing; install openvswitch-ipsec"
  command -v nft >/dev/null || fail "nft is missing; install nftables"
  [ "$(stat -c %u .)" = 0 ] || fail "strongSwan runs as root and would trust the files of $folder, so root must own it"
  openssl x509 -noout -subject -nameopt RFC2253 -in certificate.pem | grep -q 'CN=.*,' ||
    fail "ovs-monitor-ipsec cannot read the name in this certificate; run \"$0 renew\""
  choose_program
  touch "$ipsec_files/certs/heddle.pem"
  # Heddle uses the tunnels as soon as Open vSwitch has a certificate.
  install_guard
  update_ipsec
  # ovs-monitor-ipsec rewrites ipsec.secrets, and declares each key there as RSA.
  put "$etc/ipsec.heddle.secrets" "$(printf ': ECDSA %s\ninclude %s' "$ipsec_files/private/heddle.pem" "$etc/ipsec.secrets")"
  # A failed negotiation would be repeated only after 165 s.
  put "$etc/strongswan.d/heddle.conf" "$(
    printf 'charon {\n plugins {\n  stroke {\n   secrets_file = %s\n  }\n  kernel-netlink {\n   xfrm_acq_expires = 10\n  }\n }\n}' \
      "$etc/ipsec.heddle.secrets"
  )" 644
  vsctl set Open_vSwitch . "other_config:certificate=$ipsec_files/certs/heddle.pem" \
    "other_config:private_key=$ipsec_files/private/heddle.pem" "other_config:ca_cert=$ipsec_files/cacerts/heddle-0.pem"
  echo "IPsec has the certificate of $name. After the first time, run \"systemctl restart openvswitch-ipsec\"."
}

# The certificate goes last, so that a repetition finds the rest.
remove_ipsec() {
  uses_ipsec || return 0
  vsctl remove Open_vSwitch . other_config certificate private_key ca_cert
  remove_guard
  rm -f "$ipsec_files"/private/heddle.pem "$ipsec_files"/private/.heddle.pem.new "$ipsec_files"/cacerts/heddle-*.pem
  rm "$ipsec_files/certs/heddle.pem"
}
