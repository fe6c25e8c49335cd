# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Installs and updates this program.

packaged=/usr/share/heddle-host/heddle-join

# Sets $program. Root leaves it in the folder only if no unit runs it, and no other user can replace it there.
choose_program() {
  if ! is_root || { [ "$type" = client ] && ! wants_units && [ ! -L heddle-join ] && belongs_to_root; }; then
    program=./heddle-join
  elif [ -e $packaged ]; then
    program=$packaged
  else
    program=$home/heddle-join
  fi
}

version_of() { printf '%s\n' "$1" | sed -n 's/^version=\([0-9][-.0-9a-z]*\)$/\1/p'; }

# A development build comes before its release.
rank_of() { version_of "$1" | awk -F '[-.]' '{ rank = (($1 * 1000 + $2) * 1000 + $3) * 2 + ($4 == "") } END { printf "%d\n", rank }'; }

installed_text() { [ ! -e "$program" ] || cat "$program"; }

# download SERVER CA: sets $offer to the member's program, unless that is older than $offer.
download() {
  request "$1" '' --cacert "$2" || return
  reply=$(printf '%s\n' "$reply" | sed -n '/^#!/,$p')
  [ "$(rank_of "$reply")" -lt "$(rank_of "$offer")" ] || offer=$reply
}
offer=

# Whether $offer would replace $program.
is_replaced() {
  [ "$program" != $packaged ] && [ -n "$(version_of "$offer")" ] && ! has_text "$program" "$offer" &&
    [ "$(rank_of "$offer")" -ge "$(rank_of "$(installed_text)")" ]
}

# The installed program sets itself up, because it may be of another version than this one.
install_program() {
  if is_replaced; then
    [ "$program" = ./heddle-join ] || make_home
    put "$program" "$offer" 755
  fi
  sh "$program" set-up --folder "$folder" ${timer:+--timer "$timer"}
}

# The members pass it on to "heddlectl doctor". Each renewal repeats it.
report_version() {
  ovs-vsctl --timeout=5 --no-wait set Open_vSwitch . "external_ids:heddle-host-version=\"$version\"" || warn "the version is not reported yet"
}

set_up() {
  shift
  parse_options ' --folder --timer ' "$@"
  enter_folder
  read_identity
  choose_program
  if [ "$program" != ./heddle-join ]; then
    [ -e "$program" ] || fail "$program is missing; run \"heddle-join update\""
    put_link heddle-join "$program"
    if [ "$program" = $packaged ]; then
      [ ! -e "$home/heddle-join" ] || put_link "$home/heddle-join" $packaged
    elif [ -z "${OVS_SYSCONFDIR:-}" ] && [ -w /usr/local/sbin ]; then
      put_link /usr/local/sbin/heddle-join "$program"
    fi
  fi
  ! wants_units || install_units
  [ "$type" != host ] || report_version
  ! uses_ipsec || install_guard
}

# Root installs only what a CA of its own has authenticated.
choose_ca() {
  if [ -n "$chosen_ca" ]; then
    ca=$chosen_ca
  elif ! is_root || [ "$program" = $packaged ] || belongs_to_root; then
    ca=ca.pem
  elif is_host_folder && [ -e "$root_ca" ]; then
    ca=$root_ca
  else
    fail "another user can change $folder/ca.pem; install the package heddle-host, or copy a member's ca.pem and add --ca FILE"
  fi
}

keep_root_ca() { if is_root && is_host_folder && ! belongs_to_root; then make_home && put "$root_ca" "$1" 644; fi; }

update() {
  shift
  parse_options ' --folder --ca ' "$@"
  enter_folder
  lock_folder
  read_identity
  is_root || [ ! -L heddle-join ] || fail "the program belongs to root; run this as root"
  choose_program
  choose_ca
  answered=no
  # During an upgrade, members differ.
  for server in $(values http); do
    if certify "$server" "$ca" key.pem && download "$server" "$ca"; then answered=yes; else warn "$complaint"; fi
  done
  [ $answered = yes ] || no_member "accepted the key of $name"
  [ -z "$chosen_ca" ] || keep_root_ca "$(cat "$chosen_ca")"
  result='is up to date, with'
  ! is_replaced || result='is updated to'
  install_program
  installed=$(installed_text)
  if [ "$program" = $packaged ] && [ "$(rank_of "$offer")" -gt "$(rank_of "$installed")" ]; then
    echo "The $type $name has the package heddle-host $(version_of "$installed"). Install $(version_of "$offer") with the package manager."
  else
    echo "The $type $name $result version $(version_of "$installed")."
  fi
}
