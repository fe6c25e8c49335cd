# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Uses an invitation. The file "joining" has the new key from before it is sent until the join is complete, and joining.pem the CA.

read_token() {
  if [ -n "$token_file" ]; then
    [ -z "$token" ] || fail "give either a token or --token-file"
    # The file may have the whole printed command.
    token=$(sed -n "s|.* echo '||; s|.*heddle-join [a-z]* '||; s|'.*||; s|[[:space:]]||g; /@/p" "$token_file") || fail "cannot read $token_file"
  fi
  case $token in */*/*@*:*) ;; *) fail "the token is incomplete; copy the whole line that \"heddlectl invite\" prints" ;; esac
  name=${chosen_name:-${token%%/*}} server=${token##*@} rest=${token#*/}
  secret=${rest%%/*} rest=${rest#*/}
  fingerprint=${rest%%@*}
  check_name
}

make_folder() {
  mkdir -p -- "$folder"
  # Open vSwitch may run as a user of its own.
  [ "$type" != host ] || chown -h "$(stat -L -c %u:%g "${folder%/*}")" "$folder"
  enter_folder
  [ ! -r .. ] || sync ..
  lock_folder
}

fetch_ca() {
  request "$server" /authority --insecure || fail "$complaint"
  : "${tunnel_address:=$own_address}"
  # This keeps only the first certificate, which is the one that is compared.
  offered=$(printf '%s\n' "$reply" | openssl x509)
  [ "$(echo "$offered" | openssl x509 -outform der | openssl dgst -sha256 -r | cut -c 1-64)" = "$fingerprint" ] ||
    fail "$server has another authority than the token names"
  put joining.pem "$offered"
}

# abandon MESSAGE: ends a join that has changed nothing in the cluster.
abandon() {
  [ "$resumed" = yes ] || rm -f joining
  rm -f joining.pem
  fail "$1"
}

# keep_name FILE KEY: a second identity would leave the first one behind, and give a host two chassis.
keep_name() {
  [ -e "$1" ] && [ -e "$2" ] || return 0
  wanted=$name name=$(values name "$1")
  if [ "$name" != "$wanted" ]; then
    check_name
    ! certify "$server" joining.pem "$2" ||
      abandon "this $type has joined as $name; keep that name, or first leave or run \"heddlectl revoke $name\""
    [ "$status" = 403 ] || abandon "$complaint"
  fi
  name=$wanted
}

# An interrupted join continues with its key, which the cluster may have accepted.
make_key() {
  if [ "$resumed" = yes ] && [ "$(values name joining)" = "$name" ] && ! has_text key.pem "$(openssl pkey -in joining)"; then return; fi
  private=$(openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:named_curve)
  put joining "name $name$newline$private"
}

# Sets $key to the file whose key the cluster has certified. An unused token comes first, because it may bring another role.
enrol() {
  key=joining bearer=$secret
  if certify "$server" joining.pem $key; then bearer='' && return; fi
  bearer='' refusal=$complaint
  [ "$status" = 403 ] || fail "$complaint; repeat this command"
  if [ "$resumed" = yes ] && certify "$server" joining.pem $key; then return; fi
  if [ "$status" = 403 ] && [ -e key.pem ] && { [ "$may_exist" = yes ] || [ "$resumed" = yes ]; }; then
    key=key.pem
    ! certify "$server" joining.pem $key || return 0
  fi
  [ "$status" = 403 ] || fail "$complaint; repeat this command"
  resumed=no
  abandon "$refusal"
}

has_joined_as_asked() {
  [ "$key" = key.pem ] && [ "$resumed" = no ] && [ -s ca.pem ] && [ -s certificate.pem ] && [ -e heddle-join ] && ! is_replaced &&
    { [ "$type" = client ] || is_configured; }
}

join() {
  type=$1 token='' timer=yes
  shift
  case $1 in --*) ;; *) token=$1 && shift ;; esac
  if [ "$type" = host ]; then
    parse_options ' --token-file --name --tunnel-address --tunnel-type --from-ovn --timer --may-exist ' "$@"
  else
    folder=${XDG_CONFIG_HOME:-${HOME:-/root}/.config}/heddle
    parse_options ' --token-file --folder --timer --may-exist ' "$@"
  fi
  read_token
  command -v openssl >/dev/null || fail "openssl is missing; install it"
  [ "$type" != host ] || check_host
  make_folder
  if [ "$type" = client ] && [ -e key.pem ] && [ "$(values name 2>/dev/null)" != "$name" ]; then
    fail "$folder has the key of another client; choose a new one with --folder"
  fi
  resumed=no
  [ ! -e joining ] || resumed=yes
  fetch_ca
  download "$server" joining.pem || abandon "$complaint"
  keep_name cluster key.pem
  keep_name joining joining
  make_key
  enrol
  choose_program
  if has_joined_as_asked; then
    rm -f joining.pem joining
    echo "The $type $name has joined already."
    return
  fi
  publish $key
  keep_root_ca "$authorities"
  if [ "$from_ovn" = yes ]; then
    vsctl set-ssl "$folder/key.pem" "$folder/certificate.pem" "$folder/ca.pem"
  elif [ "$type" = host ]; then
    connect_host
  fi
  install_program
  rm -f joining.pem joining
  advise_cron
  if [ "$from_ovn" = yes ]; then
    echo "The host $name has its certificate. Move it with \"heddlectl migrate host $name\"."
  elif [ "$type" = host ]; then
    await_connection
  else
    echo "The client $name has joined. Its ca.pem, certificate.pem and key.pem are in $folder."
  fi
}
