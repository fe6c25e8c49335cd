# shellcheck shell=bash disable=SC2154,SC2034 # the sourcing script shares the variables
# Steps of each move: that of it/migration/migration, and those of platforms (platform.sh).

choose_ovn() { # sets $schemas, and the PATH to OVN's programs
  schemas=/usr/share/ovn
  if [[ -n ${OVN:-} && $(ovn-northd --version) != "ovn-northd $OVN"* ]]; then
    [ "$OVN" = 25.03 ] || fail "OVN is 25.03 or the version of this machine, not '$OVN'; Debian 12 has 23.03"
    it/oracle/prepare
    # The hosts keep this machine's ovs-vswitchd.
    install -D -t "$run/oracle/ovn-bin" "$run"/oracle/bin/ovn-*
    PATH=$run/oracle/ovn-bin:$PATH
    schemas=$run/oracle/schemas
  fi
}

take_down() { # [COMMAND], which runs first
  local status=$? host
  trap - EXIT
  trap '' INT TERM HUP
  "$@" || true
  for host in "${hosts[@]}"; do cp -r "$LAB_RUN/$LAB_PREFIX/hosts/$host/log" "$folder/$host" 2>/dev/null || true; done
  stop_controller
  "$lab" down
  [ "$status" = 0 ] || [ "$status" -gt 128 ] || bold "FAIL after $SECONDS s; the logs are in ${folder#"$top/"}"
}

ctl() { # ARGUMENT…: prints a command of heddlectl and runs it
  printf '# heddlectl %s\n' "$*"
  heddlectl "$@"
}

traffic() { # COMMAND… of it/migration/traffic
  local answer
  echo "$*" >&"${sender[1]}"
  read -r answer <&"${sender[0]}"
  [ "$answer" = ok ] || { problems && fail "$*: $answer"; }
}

problems() { ctl problems || true; }

vsctl() { on "$1" "ovs-vsctl ${*:2}"; }

# Only Heddle's flows have these notes, about the owners of connection tracking zones.
has_flows_of_heddle() { on "$1" 'ovs-ofctl -O OpenFlow13 dump-flows br-int table=90' | grep 'note:' >/dev/null; }

instruct() { # HOST [--back]: sets $instruction, the command that heddlectl prints for the host
  ctl migrate host "$@" | tee "$folder/instruction"
  instruction=$(sed -n 's/^    //p' "$folder/instruction")
}

judge_traffic() {
  local verdict
  bold "Lost pings, their longest gap through a gateway, and the longest silence of TCP streams"
  echo "report $folder/report" >&"${sender[1]}"
  read -r verdict <&"${sender[0]}"
  cat "$folder/report"
  [ "$verdict" = ok ] || fail "$verdict"
}
