# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# What all commands use.

etc=${OVS_SYSCONFDIR:-/etc}
host_folder=$etc/openvswitch/heddle
# Root's files. Open vSwitch's user may own the host's folder.
home=$etc/heddle-host
newline='
'

warn() { echo "heddle-join: $*" >&2; }

fail() {
  warn "$@"
  exit 1
}

is_root() { [ "$(id -u)" = 0 ]; }

vsctl() { ovs-vsctl --timeout=60 "$@"; }

# The target of ovs-appctl for ovs-vswitchd. For its name, ovs-appctl would open the PID file for writing, which heddle-flows.service may not.
switch_control() {
  rundir=${OVS_RUNDIR:-/var/run/openvswitch}
  control=$rundir/ovs-vswitchd.$(cat "$rundir/ovs-vswitchd.pid" 2>/dev/null || true).ctl
  if [ -S "$control" ]; then echo "$control"; else echo ovs-vswitchd; fi
}

appctl() { ovs-appctl --timeout=60 -t "$(switch_control)" "$@"; }

external_id() { quoted=$(vsctl --if-exists get Open_vSwitch . "external_ids:$1") && printf '%s\n' "$quoted" | tr -d '"'; }

# values KEY [FILE]
values() { sed -n "s/^$1 //p" "${2:-cluster}"; }

# request SERVER PATH CURL-OPTION...: sets $reply and $status, and $complaint if it fails. Any local user can read
# arguments, so $bearer goes through a pipe.
request() {
  asked=$1 url=https://$1/join$2
  shift 2
  if reply=$(echo "${bearer:+Authorization: Bearer $bearer}" | curl --silent --show-error --globoff --noproxy '*' --connect-timeout 10 \
    --max-time 60 --header @- --write-out '\n%{local_ip} %{http_code}' "$@" "$url" 2>&1); then
    status=${reply##* } own_address=${reply##*"$newline"} reply=${reply%"$newline"*}
    own_address=${own_address% *} complaint="$asked refuses: ${reply%"$newline"}"
    [ "$status" = 200 ]
  else
    status=curl-$? complaint="$asked does not answer: $(printf '%s\n' "$reply" | sed -n '/curl: (/{s/.*curl: ([0-9]*) //p;q;}')"
    [ $status != curl-60 ] || distrusts=yes complaint="$asked cannot prove that it is a member: ${complaint#*answer: }"
    return 1
  fi
}
bearer='' distrusts=no

# parse_options ALLOWED ARGUMENT...: ALLOWED lists the options of this command, with a space around each.
parse_options() {
  allowed=$1
  shift
  while [ $# -gt 0 ]; do
    option=${1%%=*}
    case $allowed in *" $option "*) ;; *) fail "this command has no option $option; it takes${allowed% }" ;; esac
    case $1 in
      --may-exist | --from-ovn | --force) ;;
      --may-exist=* | --from-ovn=* | --force=*) fail "$option takes no value" ;;
      *=*) value=${1#*=} ;;
      *)
        [ $# -ge 2 ] || fail "$1 needs a value"
        value=$2
        shift
        ;;
    esac
    shift
    case $option in
      --may-exist) may_exist=yes ;;
      --from-ovn) from_ovn=yes ;;
      --force) force=yes ;;
      --name) chosen_name=$value ;;
      --tunnel-address) tunnel_address=$value ;;
      --tunnel-type) tunnel_type=$(echo "$value" | tr '[:upper:]' '[:lower:]') ;;
      --timer) timer=$value ;;
      --folder) folder=${value:?needs a directory} ;;
      --token-file) token_file=$value ;;
      --ca) chosen_ca=$(readlink -e "$value") || fail "there is no file $value" ;;
    esac
  done
}
may_exist=no from_ovn=no force=no chosen_name='' tunnel_address='' tunnel_type='' timer='' folder='' token_file='' chosen_ca=''

check_name() { case $name in '' | *[!A-Za-z0-9._@-]*) fail "a name has only letters, digits, '.', '_', '@' and '-'" ;; esac; }
