# shellcheck shell=bash disable=SC2154,SC2034 # it/migration/migration shares the variables
# Heddle as three members with TLS and roles, beside an OVN that needs TLS too, unless $ovn_scheme is tcp. one-member.sh
# has the same functions and variables.

export MEMBERS_FOLDER=$folder
readonly members=$top/it/lab/members pki=$folder/pki scheme=${ovn_scheme:-ssl}
readonly server_keys=(-p "$pki/ovn-key.pem" -c "$pki/ovn.pem" -C "$pki/ca.pem")
readonly client_keys=(--ovn-key "$pki/operator-key.pem" --ovn-certificate "$pki/operator.pem" --ovn-ca "$pki/ca.pem")
declare -A processes

create_heddle() {
  local member
  "$members" create "${commands%/bin}" "${hosts[@]}"
  for member in m1 m2 m3; do
    "$lab" throttle "$member" off # gives it the weight of a machine of its own
    start_member "$member"
  done
  "$commands/heddlectl" certificates "$pki" --controller ovn --address "$ovn" >/dev/null
}

start_member() { # NAME; wait_for watches the member that started last
  setsid "$members" run "$1" &
  controller=$! processes[$1]=$!
  disown
  ln -sfn "$1.log" "$folder/controller.log"
}

heddle_ready() {
  local member
  for member in m1 m2 m3; do [ -e "$("$lab" disk "$member")/data/run/console" ] || return; done
}

heddlectl() { "$members" ctl "$@"; }

print_heddlectl() { echo "MEMBERS_FOLDER=${folder#"$top/"} it/lab/members ctl"; }

crash_heddle() {
  local leader
  leader=$(heddlectl cluster | awk '$4 == "leader" {print $1}')
  echo "The leader $leader is killed in the middle of the move."
  kill -9 "${processes[$leader]}"
  while kill -0 "${processes[$leader]}" 2>/dev/null; do sleep 0.1; done
  rm -f "$("$lab" disk "$leader")/data/run/console"
  start_member "$leader"
}
