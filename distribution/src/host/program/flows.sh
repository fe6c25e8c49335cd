# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Saves the flows of the bridge in the current directory, and restores them.

ofctl() { ovs-ofctl --timeout=120 -O OpenFlow13 --no-names "$@"; }

# Each bundle of a member writes this group.
checksum_group=group_id=16777216
checksum() { groups=$(ofctl dump-groups "$bridge" 2>/dev/null) && echo "$groups" | sed -n "/$checksum_group,/p"; }

has_no_flows() { ofctl dump-aggregate "$bridge" | grep -q 'flow_count=0$'; }

# The number, UUID and logical port of each interface in the bridge.
interfaces() {
  vsctl --format=csv --data=bare --no-headings -- list-ifaces "$bridge" -- --columns=ofport,_uuid,name,external_ids list Interface |
    awk -F, 'NF == 1 { own[$1] } $3 in own { print $1, $2, match($0, /iface-id=[^ ]*/) ? substr($0, RSTART, RLENGTH) : "" }'
}

# The file "flows" exists only while the copy is complete.
save_flows() {
  # Some interfaces come after their flows. A number keeps the owner that it had first.
  interfaces | awk '!seen[$1]++' ports - >ports.new && mv ports.new ports && [ -s ports ] || return
  ofctl dump-tlv-map "$bridge" >options && ofctl dump-meters "$bridge" >meters && ofctl dump-groups "$bridge" >groups &&
    ofctl --no-stats dump-flows "$bridge" >flows.new && ask_switch && [ ! -e changed ] && mv flows.new flows
}

# Prints a METER_MOD for each meter. "ovs-ofctl add-meter" would take a process for each, and a gateway has thousands.
meter_messages() {
  awk 'function word(n) { return sprintf("%04x%04x", int(n / 65536), n % 65536) }
    { count = split($0, part, /[ =]/) }
    /^meter=/ { id = part[2]; flags = (/ kbps/ ? 1 : 2) + (/ burst/ ? 4 : 0) }
    /^type=drop/ { print "041d002000000000" word(flags) word(id) "00010010" word(part[4]) word(count > 5 ? part[6] : 0) word(0) }' meters
}

# A bundle fails without these, and cannot contain them. They may exist already.
restore_options_and_meters() {
  awk '$1 ~ /^0x/ { printf "{class=%s,type=%s,len=%s}->%s\n", $1, $2, $3, $4 }' options |
    while read -r line; do ofctl add-tlv-map "$bridge" "$line" 2>/dev/null || true; done
  meter_messages | send && ask_switch
}

# The bundle adds the group with the checksum, so it fails as a whole after any bundle of a member.
write_bundle() {
  interfaces | grep -Fxf ports >unchanged || return
  sed -n "/$checksum_group,/{s/^ */group add /p;d}; s/^ *group_id=/group add_or_mod &/p" groups >bundle || return
  # This leaves out learned flows, and those of port numbers that are free or have another owner.
  awk 'NR == FNR { same[$1]; next } /^[^(]*_timeout=/ { next } {
    for (rest = $0; match(rest, /(in_port=|output:)[0-9]+/); rest = substr(rest, RSTART + RLENGTH)) {
      number = substr(rest, RSTART, RLENGTH)
      sub(/^[^0-9]*/, "", number)
      if (!(number in same)) next
    }
    print "flow add", $0 }' unchanged flows >>bundle
}

# Open vSwitch updates the state of its controllers every five seconds.
await_member() {
  waited=0
  while has_no_flows; do
    [ $((waited += 1)) -le 7 ] || vsctl --bare --columns=_uuid find Controller role=master is_connected=true | grep -q . || return 0
    sleep 1
  done
}

commit_bundle() {
  if [ "$claim" = unclaimed ]; then
    # "ovs-ctl restart" restores the groups even if it then fails with the flows.
    ofctl del-groups "$bridge" "$checksum_group" && ask_switch && [ "$claim" = unclaimed ] || return
  fi
  ofctl bundle "$bridge" bundle
}

# Gives the copy to an empty bridge, unless a member is connected and brings newer flows.
restore_flows() {
  [ "$claim" = unclaimed ] || await_member
  has_no_flows || return 0
  write_bundle || return
  failure=0
  restore_options_and_meters && commit_bundle || failure=$?
  [ "$failure" != 0 ] || echo "Restored $(grep -c '^flow' bundle) flows of $bridge."
  rm -f bundle
  ask_switch || return
  if [ "$claim" = unclaimed ]; then
    rm -f changed
  else
    # A member that has connected meanwhile must read the flows and meters again.
    appctl bridge/reconnect "$bridge"
  fi
  return "$failure"
}
