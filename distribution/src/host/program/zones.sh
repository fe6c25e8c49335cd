# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Reports the size and settings of the conntrack table. Before version 3.3, Open vSwitch does not take the limits of zones from its database,
# so this part passes them on.

limits_key=external_ids:heddle-zone-limits

kernel_setting() { cat "/proc/sys/net/netfilter/nf_conntrack_$1"; }

# The userspace datapath does not use the kernel's settings.
report_table() {
  settings=''
  case $datapath in
    system@*)
      size=$(kernel_setting max) &&
        settings=tcp_loose=$(kernel_setting tcp_loose),tcp_timeout_established=$(kernel_setting tcp_timeout_established)
      ;;
    *) size=$(appctl dpctl/ct-get-maxconns "$datapath") ;;
  esac && vsctl --no-wait set Open_vSwitch . "external_ids:heddle-conntrack-size=$size" ${settings:+"external_ids:heddle-conntrack-settings=\"$settings\""}
}

# apply_limits RANGES: as in "1-31=65536,40=9". The file "zones" lists those that have a limit from here.
apply_limits() {
  echo "$1" | tr , '\n' | awk -F '[-=]' '/^[0-9]+(-[0-9]+)?=[0-9]+$/ && $(NF - 1) <= 65535 {
    for (zone = $1; zone <= $(NF - 1); zone++) print "zone=" zone ",limit=" $NF }' >limits
  sed 's/zone=//; s/,.*//' limits >zones.new
  touch zones
  former=$(grep -Fxvf zones.new zones | paste -sd ,)
  mv zones.new zones
  [ -z "$former" ] || appctl dpctl/ct-del-limits "$datapath" "zone=$former" || true
  xargs -r -n 500 ovs-appctl --timeout=60 -t "$(switch_control)" dpctl/ct-set-limits "$datapath" <limits
}

# Both wait in the background, so that a signal interrupts them.
retry_later() {
  sleep 10 &
  wait $!
}

await_row() {
  ovs-vsctl --retry wait-until "$@" &
  wait $!
}

apply_and_await_change() {
  await_row Open_vSwitch . "datapaths:${datapath%@*}{!=}[]" || return
  row=$(vsctl get Open_vSwitch . "datapaths:${datapath%@*}") || return
  ranges=$(vsctl --if-exists get Datapath "$row" $limits_key) || return
  apply_limits "$(echo "$ranges" | tr -d '"')" && await_row Datapath "$row" "$limits_key{!=}${ranges:-[]}"
}

follow_limits() {
  trap 'kill $! 2>/dev/null; exit 0' TERM
  until report_table; do retry_later; done
  ! vsctl --columns=limit list CT_Zone >/dev/null 2>&1 || return 0
  while :; do apply_and_await_change || retry_later; done
}

# The limits of the userspace datapath end with ovs-vswitchd, so this follows each connection.
begin_limits() {
  datapath=$(vsctl get Bridge "$bridge" datapath_type | tr -d '"')
  datapath=${datapath:-system}@ovs-${datapath:-system}
  follow_limits 3<&- &
  limiter=$!
}

end_limits() {
  [ -z "$limiter" ] || kill "$limiter" 2>/dev/null || true
  limiter=''
}
limiter=''
