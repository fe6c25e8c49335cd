# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Gets, stores and renews the certificate.

# certify SERVER KEYS [SECRET]: sends the public key from the folder KEYS, and writes the results into $work.
certify() {
  openssl pkey -in "$2/key.pem" -pubout -out "$work/public.pem" || return
  status=$(echo "${3:+Authorization: Bearer $3}" | fetch --cacert "$2/ca.pem" --header @- --data-binary "@$work/public.pem" \
    --output "$work/reply" --write-out '%{http_code}' "https://$1/join/$type/$name") || return
  if [ "$status" != 200 ]; then
    echo "heddle-join: $1 refuses: $(cat "$work/reply")" >&2
    return 1
  fi
  { printf 'type %s\nname %s\n' "$type" "$name" && grep '^[a-z]* ' "$work/reply"; } >"$work/cluster" &&
    openssl x509 -in "$work/reply" -out "$work/certificate.pem" || return
  # The reply names the authorities only while they are replaced.
  sed -n 's/^authority //p' "$work/reply" | while read -r line; do
    echo "$line" | openssl base64 -d -A | openssl x509 -inform der || exit
  done >"$work/authorities" || return
  [ -s "$work/authorities" ] || cp "$2/ca.pem" "$work/authorities"
  mv "$work/authorities" "$work/ca.pem"
}

# tell REQUEST BODY: sends it to $server, with this machine's certificate.
tell() { fetch --fail --cacert "$folder/ca.pem" --cert "$folder/certificate.pem" --key "$folder/key.pem" --data "$2" "https://$server/join/$1"; }

report_authorities() { [ -z "$(values stamp)" ] || tell report "$(values stamp)"; }

# Files belong to the owner of the folder. Open vSwitch reads the certificate again when the key's file changes.
publish() {
  [ "$(id -u)" != 0 ] || chown "$(stat -L -c %u:%g "$folder")" "$work"/*
  for file; do mv -f "$work/$file" "$folder/$file"; done
  touch "$folder/key.pem"
  update_ipsec
}

prepare() {
  mkdir -p "$folder"
  folder=$(cd "$folder" && pwd)
  work=$(mktemp -d "$folder/new.XXXXXX")
  trap 'rm -rf "$work"' EXIT
}

renew() {
  folder=$(dirname "$0")
  type=$(values type) name=$(values name)
  prepare
  for server in $(values http); do
    if certify "$server" "$folder"; then
      publish ca.pem certificate.pem cluster
      report_authorities || continue
      echo "The certificate of $name is renewed."
      return
    fi
  done
  fail "no member has renewed the certificate of $name"
}
