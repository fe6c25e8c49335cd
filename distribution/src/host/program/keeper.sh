# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Keeps the flows through restarts of ovs-vswitchd. No process runs while they rest.

# Seconds without a copy after which the host reports that, and the longest wait for the flows to rest.
unsaved_limit=120 longest_pause=60

# Sets $now to the hundredths of a second since the boot. The options of date differ between systems.
read_clock() {
  read -r now _ </proc/uptime
  now=$((${now%.*} * 100 + 1${now#*.} - 100))
}

# report_copy starting|yes|REASON: for "heddlectl doctor". It does not follow each change of flows, because each report is a commit.
report_copy() {
  [ "$1" = "$reported" ] || ! vsctl --no-wait set Open_vSwitch . "external_ids:heddle-kept-flows=\"$1\"" || reported=$1
}

discard_flows() {
  [ -e flows ] || return 0
  rm flows
  read_clock
  discarded=$now
}

save_in_time() {
  read_clock
  began=$now
  save_flows || rm -f flows.new
  read_clock
  # Dumps get about a tenth of ovs-vswitchd's time at most.
  pause=$((3 + (now - began) / 10))
  [ "$pause" -le "$longest_pause" ] || pause=$longest_pause
  [ -e flows ] || return
  echo "Saved $(wc -l <flows) flows of $bridge."
}

# Saves the flows when they rest, until the connection ends. A change discards the copy, so that no old rule returns.
follow_flows() {
  while :; do
    [ ! -e changed ] || mv changed checking
    sum=$(checksum) && ask_switch || return 0
    [ "$sum" = "$known" ] || discard_flows
    rm -f checking
    if [ "$sum" != "$known" ]; then
      known=$sum reason='the flows do not rest'
      interfaces >ports
    elif [ -z "$known" ] || [ -e flows ] || save_in_time; then
      [ ! -e flows ] || report_copy yes
      [ -e flows ] || [ "$reported" = starting ] || report_copy 'the bridge has no flows of Heddle'
      [ -e changed ] || next_event || return 0
      continue
    elif [ ! -e changed ]; then
      reason='saving fails; see the journal of heddle-flows'
    fi
    read_clock
    [ $((now - discarded)) -lt $((unsaved_limit * 100)) ] || report_copy "$reason"
    sleep "$pause"
  done
}

serve_switch() {
  open_monitor || return
  attempts=0
  begin_limits
  until [ ! -e flows ] || restore_flows; do
    ask_switch && sleep 5 && ask_switch || return
  done
  follow_flows
}

await_bridge() {
  bridge=$(vsctl --if-exists get Open_vSwitch . external_ids:ovn-bridge 2>/dev/null) || return
  bridge=$(echo "$bridge" | tr -d '"')
  vsctl wait-until Bridge "${bridge:=br-int}" 2>/dev/null
}

stop_keeping() {
  end_limits
  [ ! -s zones ] || apply_limits '' 2>/dev/null || true
  end_monitor
  [ -n "${RUNTIME_DIRECTORY:-}" ] || rm -rf "$directory"
  ovs-vsctl --timeout=5 --no-wait remove Open_vSwitch . external_ids heddle-kept-flows 2>/dev/null || true
}

keep_flows() {
  # Not in /tmp, where systemd deletes old files.
  directory=${RUNTIME_DIRECTORY:-$(mktemp -d "${OVS_RUNDIR:-/run}/heddle-flows.XXXXXX")}
  cd "$directory" || exit
  read_clock
  known='' reported='' reason='' pause=3 discarded=$now attempts=0
  trap stop_keeping EXIT
  trap 'exit 0' TERM INT
  while :; do
    if await_bridge; then
      [ -n "$reported" ] || report_copy starting
      serve_switch || true
      end_limits
      close_monitor
      # The switch has changed, and could not show how.
      if [ -e changed ] || [ -e checking ]; then discard_flows; fi
    fi
    if [ $((attempts += 1)) -le 100 ]; then sleep 0.1; else sleep 2; fi
  done
}
