# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Gets, stores and renews the certificate.

# certify SERVER CA KEY: asks for a certificate for the key in this file. Sets $certificate, $authorities and $cluster.
certify() {
  status=none complaint="cannot read the key in $folder/$3"
  public=$(get "$3" | openssl pkey -pubout) && request "$1" "/$type/$name" --cacert "$2" --data-binary "$public" || return
  complaint="$1 has sent no valid certificate"
  certificate=$(printf '%s\n' "$reply" | openssl x509) || return
  cluster=$(printf 'type %s\nname %s\n' "$type" "$name" && printf '%s\n' "$reply" | grep '^[a-z]* ') || return
  # The reply names the authorities only while they are replaced.
  authorities=$(printf '%s\n' "$reply" | sed -n 's/^authority //p' | while read -r line; do
    echo "$line" | openssl base64 -d -A | openssl x509 -inform der || exit
  done) || return
  [ -n "$authorities" ] || authorities=$(get "$2")
}

# publish KEY: stores what "certify" has got for this file's key. Open vSwitch reads the certificate again when key.pem changes.
publish() {
  put ca.pem "$authorities"
  put cluster "$cluster"
  put certificate.pem "$certificate"
  [ "$1" = key.pem ] || put key.pem "$(get "$1" | openssl pkey)"
  touch -c -h key.pem
  update_ipsec
}

# tell SERVER REQUEST BODY: sends it with this machine's certificate. To curl's --data, a body with "@" would name a file.
tell() { request "$1" "/$2" --cacert ca.pem --cert certificate.pem --key key.pem --data-raw "$3"; }

# certify_own SERVER: sets $key. After an interrupted join, the cluster may know only the new key.
certify_own() {
  key=key.pem
  certify "$1" ca.pem $key || { [ "$status" = 403 ] && [ -e joining ] && key=joining && certify "$1" ca.pem $key; }
}

# Root's copy of the CA authenticates updates if another user can change ca.pem. It follows only members that it trusts itself.
root_ca=$home/ca.pem
follow_root_ca() {
  if is_root && is_host_folder && [ -e "$root_ca" ] && ! has_text "$root_ca" "$authorities" && certify "$1" "$root_ca" key.pem; then
    put "$root_ca" "$authorities" 644
  fi
}

# no_member WHAT: the end of a command that has asked all members.
no_member() {
  [ "$distrusts" = no ] ||
    fail "no member has $1. If the authority was replaced without this $type, run \"heddlectl invite $type $name\", and join again"
  fail "no member has $1"
}

# The file "reload" has commands for a program that reads its certificates only once. They run when the CAs change, and
# otherwise monthly, long before the loaded certificate expires. "reloaded" has the CAs of their last success.
reload_program() {
  [ -e reload ] || return 0
  ! has_text reloaded "$authorities" || [ -n "$(find reloaded -mtime +29)" ] || return 0
  ! is_root || belongs_to_root reload || fail "another user can change $folder/reload, so root does not run it; make root the only writer"
  sh ./reload </dev/null 9<&- || fail "$folder/reload has failed; correct it, and renew again"
  put reloaded "$authorities"
  touch -c -h reloaded
}

renew() {
  shift
  parse_options ' --folder ' "$@"
  enter_folder
  lock_folder
  read_identity
  ! is_host_folder || report_version
  for server in $(values http); do
    if certify_own "$server"; then
      publish $key
      follow_root_ca "$server"
      # The report lets the next step of a CA rotation begin, so the program must have this step first.
      reload_program
      if [ -z "$(values stamp)" ] || tell "$server" report "$(values stamp)"; then
        echo "The certificate of $name is renewed."
        return
      fi
    fi
    warn "$complaint"
  done
  no_member "renewed the certificate of $name"
}
