# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# What all commands use.

fail() {
  echo "heddle-join: $*" >&2
  exit 1
}

fetch() { curl --silent --show-error --globoff --noproxy '*' --connect-timeout 10 --max-time 60 "$@"; }

vsctl() { ovs-vsctl --timeout=60 "$@"; }

external_id() { vsctl --if-exists get Open_vSwitch . "external_ids:$1" | tr -d '"'; }

values() { sed -n "s/^$1 //p" "$folder/cluster"; }
