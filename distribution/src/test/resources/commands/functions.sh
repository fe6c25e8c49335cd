# shellcheck shell=bash
# The helpers of session.txt. All processes end with the lab.
export HEDDLE_DATA=$PWD/data HEDDLE_HEAP=512m

start_heddle() {
  : >heddle.out
  heddle run >heddle.out 2>&1 &
  heddle=$!
  until grep -q '^Heddle is ready' heddle.out; do
    kill -0 "$heddle" || { cat heddle.out && return 1; }
    sleep 0.1
  done
}

stop_heddle() {
  kill "$heddle"
  wait "$heddle" || true
}

# OVN with one chassis, at the addresses of the manual.
start_ovn() {
  local database port=6641
  ip address add 192.0.2.5/32 dev lo
  for database in nb sb; do
    ovsdb-tool create "$database.db" "/usr/share/ovn/ovn-$database.ovsschema"
    ovsdb-server "$database.db" --remote="ptcp:$port:192.0.2.5" --remote="pssl:1$port:192.0.2.5" --unixctl="$PWD/$database.ctl" \
      --private-key=pki/heddle-key.pem --certificate=pki/heddle.pem --ca-cert=pki/ca.pem -vconsole:off --no-chdir --detach
    port=$((port + 1))
  done
  ovn-northd --ovnnb-db=tcp:192.0.2.5:6641 --ovnsb-db=tcp:192.0.2.5:6642 --unixctl="$PWD/northd.ctl" -vconsole:off --no-chdir --detach
  ovn-nbctl --db=tcp:192.0.2.5:6641 --wait=sb ls-add old
  ovn-sbctl --db=tcp:192.0.2.5:6642 chassis-add hv1 geneve 192.0.2.1
}

until_output() { # COMMAND…: runs a command that may never end, until it has printed something or for 30 s
  local command end=$((SECONDS + 30))
  : >output
  "$@" >output 2>&1 &
  command=$!
  while [ ! -s output ] && [ "$SECONDS" -lt "$end" ] && kill -0 "$command" 2>/dev/null; do sleep 0.1; done
  sleep 0.3
  kill "$command" 2>/dev/null || true
  cat output
  wait "$command" || { command=$? && [ "$command" = 143 ] || return "$command"; }
}

revision() { heddlectl history --limit 1 | awk 'NR == 2 {print $1}'; }
