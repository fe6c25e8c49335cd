# shellcheck shell=bash disable=SC2154,SC2034 # the sourcing script shares the variables
# Moves the running cloud from OVN into a created cluster, by the steps of move-neutron.md. No key leaves its machine.

move_host() { # HOST: it first undoes its join, which must leave OVN's bridge alone
  on "$1" "$(on m1 heddlectl invite host "$1") --from-ovn"
  on "$1" '/etc/openvswitch/heddle/heddle-join leave && ovs-vsctl list-ports br-int | grep -q ovn-'
  on "$1" "$(on m1 heddlectl invite host "$1") --from-ovn"
  on "$1" "$(on m1 heddlectl migrate host "$1" | sed -n 's/^    //p')"
  await "$1 has moved" on m1 "heddlectl migrate status | grep '^ *$1 .*heddle'"
}

move_to_heddle() {
  local host address connection servers='neutron-api neutron-periodic-workers neutron-ovn-maintenance-worker octavia-api octavia-driver-agent'
  bold "The cloud moves to Heddle ($SECONDS s)"
  peer=heddle
  boot_members
  start_heddle --tags members,clients
  address=$(on neutron OS_CLOUD=lab openstack floating ip list --project admin -f value -c '"Floating IP Address"')
  on neutron "while [ ! -e moved ]; do echo; sleep 0.2; done | ssh -q -i key -o StrictHostKeyChecking=no -o ServerAliveInterval=5 $address cat >/dev/null" &
  connection=$!
  on m1 heddlectl migrate start tcp:192.0.2.20:6641 tcp:192.0.2.20:6642
  for host in "${hosts[@]}"; do move_host "$host"; done
  on neutron systemctl stop "$servers"
  on m1 heddlectl migrate finish
  # OVN's listener is among the imported rows, and would stay a problem.
  on neutron 'cd /etc/neutron/heddle && ovn-nbctl --no-leader-only --db=ssl:192.0.2.11:6641 -C ca.pem -c certificate.pem -p key.pem del-connection'
  write_settings
  logged neutron /lab/control configure
  for host in "${hosts[@]}"; do on "$host" systemctl restart neutron-ovn-agent; done
  on neutron systemctl stop ovn-central
  logged neutron /lab/control start
  on neutron touch moved
  wait "$connection" || fail "the move has ended a connection to the VM"
}
