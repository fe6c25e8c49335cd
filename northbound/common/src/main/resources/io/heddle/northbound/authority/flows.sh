# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Keeps the flows through restarts of ovs-vswitchd.

ofctl() { ovs-ofctl --timeout=120 -O OpenFlow13 --no-names "$@"; }

switch_pid() { cat "${OVS_RUNDIR:-/var/run/openvswitch}/ovs-vswitchd.pid" 2>/dev/null; }

# Heddle changes this group together with the flows.
checksum_group=group_id=16777216
checksum() { groups=$(ofctl dump-groups "$bridge" 2>/dev/null) && echo "$groups" | sed -n "/$checksum_group,/p"; }

# The number, UUID and logical port of each interface in the bridge.
interfaces() {
  vsctl --format=csv --data=bare --no-headings -- list-ifaces "$bridge" -- --columns=ofport,_uuid,name,external_ids list Interface |
    awk -F, 'NF == 1 { own[$1] } $3 in own { print $1, $2, match($0, /iface-id=[^ ]*/) ? substr($0, RSTART, RLENGTH) : "" }'
}

save_flows() {
  # Some interfaces come after their flows. A number keeps the owner that it had first.
  interfaces | awk '!seen[$1]++' ports - >ports.new && mv ports.new ports && [ -s ports ] || return
  ofctl dump-tlv-map "$bridge" >options && ofctl dump-meters "$bridge" >meters && ofctl dump-groups "$bridge" >groups &&
    ofctl --no-stats dump-flows "$bridge" >flows.new && [ "$(checksum)" = "$known" ] && mv flows.new flows
}

restore_flows() {
  ofctl dump-aggregate "$bridge" | grep -q 'flow_count=0$' || return 0
  interfaces | grep -Fxf ports >unchanged || return
  # This leaves out learned flows, and those of port numbers that are free or have another owner.
  awk 'NR == FNR { same[$1]; next } /^[^(]*_timeout=/ { next } {
    for (rest = $0; match(rest, /(in_port=|output:)[0-9]+/); rest = substr(rest, RSTART + RLENGTH)) {
      number = substr(rest, RSTART, RLENGTH)
      sub(/^[^0-9]*/, "", number)
      if (!(number in same)) next
    }
    print }' unchanged flows >flows.new
  # These may exist already. The bundle fails if it lacks one.
  awk '$1 ~ /^0x/ { printf "{class=%s,type=%s,len=%s}->%s\n", $1, $2, $3, $4 }' options |
    while read -r line; do ofctl add-tlv-map "$bridge" "$line"; done
  awk '/^meter=/ { printf "\n" } !/^OFPST/ { printf "%s ", $0 } END { printf "\n" }' meters | grep meter= |
    while read -r line; do ofctl add-meter "$bridge" "$line"; done
  grep group_id= groups | grep -v "$checksum_group," | ofctl add-groups "$bridge" -
  ofctl dump-aggregate "$bridge" | grep -q 'flow_count=0$' || return 0
  ofctl --bundle add-flows "$bridge" flows.new || return
  # A member may have been at work meanwhile. Now it compares all flows.
  ofctl del-groups "$bridge" "$checksum_group"
  ovs-appctl --timeout=60 bridge/reconnect "$bridge"
  known=
  echo "Restored $(wc -l <flows.new) flows of $bridge."
}

# Saves the flows when they rest, and gives them to a new ovs-vswitchd. A change discards the copy, so that no old rule returns.
keep_flows() {
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  trap 'exit 0' TERM INT
  cd "$work" || exit
  last='' known='' pause=3 due=0
  while sleep 1; do
    pid=$(switch_pid) || continue
    if [ "$pid" != "$last" ]; then
      bridge=$(external_id ovn-bridge)
      : "${bridge:=br-int}"
      # ovs-ctl restores flows itself, unless they need meters.
      waits=$(vsctl --if-exists get Open_vSwitch . other_config:flow-restore-wait) || continue
      [ "$waits" != '"true"' ] || continue
      checksum >/dev/null || continue
      # Otherwise ACLs would not see the ports of first fragments.
      ofctl set-frags "$bridge" nx-match || continue
      [ ! -e flows ] || restore_flows || { sleep 5 && continue; }
      last=$pid
    fi
    sum=$(checksum) || continue
    [ "$(switch_pid)" = "$last" ] || continue
    if [ "$sum" != "$known" ]; then
      rm -f flows
      interfaces >ports
      known=$sum due=$pause
    elif [ -n "$known" ] && [ ! -e flows ] && [ $((due -= 1)) -le 0 ]; then
      began=$(date +%s%3N)
      ! save_flows || echo "Saved $(wc -l <flows) flows of $bridge."
      # Dumps get at most a tenth of ovs-vswitchd's time.
      pause=$((3 + ($(date +%s%3N) - began) / 100)) due=$pause
    fi
  done
}
