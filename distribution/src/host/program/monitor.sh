# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# One lasting OpenFlow connection to the bridge. It reports each change of groups, and ends with ovs-vswitchd.
# ovs-ofctl has no commands for these messages of OpenFlow 1.3, so they are given as bytes.

# Asks for the changes of groups that other connections make (REQUESTFORWARD), and for no packets, ports or flows.
only_groups=0404003000000000000023200000001b000100080000000000030008000000000005000800000000000b000800000001
# Turns these reports on. Also lets ACLs see the ports of first fragments (nx-match).
switch_config=0409000c0000000000030080
# Changes no role. The reply has a generation ID if a member has claimed the bridge since ovs-vswitchd started.
role_request=041800180000000000000000000000000000000000000000

# Sends the messages from standard input. Small batches, because ovs-ofctl reads no errors while it sends.
send() { xargs -r -n 100 ovs-appctl --timeout=60 -t "$PWD/monitor" ofctl/send >/dev/null 2>&1; }

# Creates the file "changed" at a change, and prints a line only then. So a busy switch cannot fill the pipe.
note_events() {
  grep --line-buffered -E '^(attached|OFPT_ERROR|OFPT_ROLE_REPLY|[A-Z0-9]*_REQUESTFORWARD)' | while read -r line; do
    case $line in
      attached) echo attached ;;
      OFPT_ERROR*) : >refused ;;
      OFPT_ROLE_REPLY*generation_id*) echo claimed ;;
      OFPT_ROLE_REPLY*) echo unclaimed ;;
      *) [ -e changed ] || { : >changed && echo changed; } ;;
    esac
  done
}

# Waits for the next event, and fails when the connection has ended.
next_event() { read -r event <&3; }

# Waits until all earlier events are noted, and sets $claim.
ask_switch() {
  echo "$role_request" | send || return
  while next_event; do
    case $event in *claimed) claim=$event && return ;; esac
  done
  return 1
}

open_monitor() {
  rm -f events refused
  mkfifo events
  { ovs-ofctl -O OpenFlow13 --no-names --detach --no-chdir --pidfile="$PWD/monitor.pid" --unixctl="$PWD/monitor" monitor "$bridge" &&
    echo attached; } 2>&1 | note_events >events &
  exec 3<events
  next_event && echo "$only_groups" "$switch_config" | send && ask_switch || return
  [ ! -e refused ] || fail "Open vSwitch does not report changes of groups; it needs version 2.11 or later"
}

end_monitor() { [ ! -S monitor ] || ovs-appctl --timeout=10 -t "$PWD/monitor" exit >/dev/null 2>&1 || true; }

close_monitor() {
  end_monitor
  while next_event; do :; done
  exec 3<&-
  wait
}
