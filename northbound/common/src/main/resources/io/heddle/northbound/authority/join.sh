# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Uses an invitation.

# Whether the cluster accepts the key in the folder for this name.
has_joined() { [ -e "$folder/key.pem" ] && certify "$server" "$folder" 2>/dev/null; }

join() {
  type=$1 token=$2 name=${2%%/*} may_exist=no from_ovn=no
  shift 2
  folder=${XDG_CONFIG_HOME:-${HOME:-/root}/.config}/heddle tunnel_address='' tunnel_type='' timer=yes
  while [ $# -gt 0 ]; do
    case $1 in
      --may-exist | --from-ovn) option=$1 ;;
      --*=*) option=${1%%=*} value=${1#*=} ;;
      *)
        [ $# -ge 2 ] || fail "$1 needs a value"
        option=$1 value=$2
        shift
        ;;
    esac
    shift
    case "$type $option" in
      *' --may-exist') may_exist=yes ;;
      'host --from-ovn') from_ovn=yes ;;
      'host --name') name=$value ;;
      'host --tunnel-address') tunnel_address=$value ;;
      'host --tunnel-type') tunnel_type=$(echo "$value" | tr '[:upper:]' '[:lower:]') ;;
      'client --folder') folder=$value ;;
      *' --timer') timer=$value ;;
      *) fail "a $type has no option $option" ;;
    esac
  done
  case $token in */*/*@*:*) ;; *) fail "the token is incomplete; copy the whole line that \"heddlectl invite\" prints" ;; esac
  case $name in '' | *[!A-Za-z0-9._@-]*) fail "a name has only letters, digits, '.', '_', '@' and '-'" ;; esac
  server=${token##*@} rest=${token#*/}
  secret=${rest%%/*} rest=${rest#*/}
  command -v openssl >/dev/null || fail "openssl is missing; install it"
  [ "$type" != host ] || check_host
  prepare
  if [ "$type" = host ]; then
    # Open vSwitch may run as a user of its own.
    chown "$(stat -L -c %u:%g "$folder/..")" "$folder"
  elif [ -e "$folder/key.pem" ] && [ "$(values name 2>/dev/null)" != "$name" ]; then
    fail "$folder has the key of another client; choose a new one with --folder"
  fi

  own_address=$(fetch --fail --insecure --output "$work/offered" --write-out '%{local_ip}' "https://$server/join/authority")
  : "${tunnel_address:=$own_address}"
  # This keeps only the first certificate, which is the one that is compared.
  openssl x509 -in "$work/offered" -out "$work/ca.pem"
  [ "$(openssl x509 -in "$work/ca.pem" -outform der | openssl dgst -sha256 -r | cut -c 1-64)" = "${rest%%@*}" ] ||
    fail "$server has another authority than the token names"
  fetch --fail --cacert "$work/ca.pem" --output "$work/heddle-join" "https://$server/join"
  chmod +x "$work/heddle-join"
  openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:named_curve -out "$work/key.pem"
  # An unused token comes first, because it may bring another role.
  if certify "$server" "$work" "$secret" 2>"$work/refusal"; then
    publish ca.pem certificate.pem key.pem cluster heddle-join
  elif [ $may_exist = no ] || [ "$status" != 403 ] || ! has_joined; then
    cat "$work/refusal" >&2
    exit 1
  elif cmp -s "$work/heddle-join" "$folder/heddle-join" && { [ "$type" = client ] || is_configured; }; then
    echo "The $type $name has joined already."
    return
  else
    publish ca.pem certificate.pem cluster heddle-join
  fi
  if [ "$from_ovn" = yes ]; then
    vsctl set-ssl "$folder/key.pem" "$folder/certificate.pem" "$folder/ca.pem"
    schedule
    echo "The host $name has its certificate. Move it with \"heddlectl migrate host $name\"."
  elif [ "$type" = host ]; then
    connect_host
  else
    schedule
    echo "The client $name has joined. Its ca.pem, certificate.pem and key.pem are in $folder."
  fi
}
