# shellcheck shell=bash disable=SC2154 # it/migration/migration shares the variables
# The return to OVN after the finish, with the commands for hosts that docs/how-to/return-to-ovn.md prints. Sourced by that script.

printed_commands() { # HEADING: the indented commands of this section
  sed -n "/^## $1\$/,/^## /s/^    //p" docs/how-to/return-to-ovn.md | grep -v '^heddlectl '
}

reaches() { "$lab" exec "$1" ping -c 1 -W 1 "$2"; } # VM ADDRESS

return_after_finish() {
  local host manager vm
  bold "All hosts return to an OVN that starts from an export ($SECONDS s)"
  rm "$folder"/{nb,sb}.db
  ctl export "$folder/nb.db" --schema "$schemas/ovn-nb.ovsschema"
  start_central
  for host in "${hosts[@]}"; do
    manager=$(vsctl "$host" --bare --columns=target find Manager 'external_ids={}' | sed -En '/^(tcp|ssl):/p')
    on "$host" "$(printed_commands 'Return after the finish' | sed "s/tcp:192.0.2.10:6640/$manager/")"
    on "$host" "$(printed_commands 'Return a host')"
  done
  for host in "${hosts[@]}"; do
    wait_for "return of $host to OVN" serves_ovn "$host"
    [ "$(vsctl "$host" get-manager)" = ptcp:6640:127.0.0.1 ] || fail "$host has other managers than its own"
  done
  wait_for "traffic between hosts" reaches a1 192.168.1.13
  wait_for "traffic with IPv6" reaches b1 fd00:2::12
  wait_for "traffic through SNAT" reaches a1 198.51.100.100
  wait_for "traffic to a distributed floating IP" reaches outside 198.51.100.11
  traffic blocked a1 192.168.1.12
  for vm in a1 a2 a3; do traffic dhcp "$vm" "$(mac "$vm")" "$(ipv4 "$vm")"; done
}
