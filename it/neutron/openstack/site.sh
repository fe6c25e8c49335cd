# shellcheck shell=bash disable=SC2154,SC2034 # the sourcing script sets $top, $work, $peer and $package
# The machines of docs/how-to/openstack.md, and its steps.

readonly release=13 folder=$work hosts=(hv1 hv2)
. "$top/it/production/machines.sh"
. "$top/it/production/ansible.sh"
. "$top/it/migration/guide.sh"

wait_for() { await "$@"; }

# Settings are added to Debian's files. OVN has no TLS here, and no heddlectl.
run_as() { # MACHINE COMMANDS
  local commands=${2/#cat >/crudini --merge --inplace }
  if [ "$peer" = ovn ]; then
    [ "$1" != m1 ] || return 0
    commands=$(sed -E 's/ssl:[^ ]*:(664[12])/tcp:192.0.2.20:\1/; s| -[Ccp] /etc/[^ ]*||g; /^ovn_.* = \/etc\//d' <<<"$commands")
  fi
  printf '%s\n' "$commands" >"$work/$1/root/root/step"
  on "$1" OS_CLOUD=lab bash -e step
}

boot_openstack() { # NAME ADDRESS: with a second network card, for the provider network
  boot "$1" openstack "$2"
  cp -r "$top/it/neutron/openstack" "$work/$1/root/lab"
  printf '127.0.0.1 localhost\n192.0.2.20 neutron\n192.0.2.21 hv1\n192.0.2.22 hv2\n' >"$work/$1/root/etc/hosts"
  ip link add "$1-1" up master provider type veth peer name eth1 netns "${init[$1]}"
  ethtool -K "$1-1" tx off >/dev/null
  on "$1" 'ethtool -K eth1 tx off >/dev/null && ip link set eth1 up'
}

boot_members() {
  local n
  for n in 1 2 3; do boot "m$n" member "192.0.2.1$n"; done
}

boot_site() {
  local n
  [ "$peer" = ovn ] || boot_members
  ip link add provider up type bridge
  boot_openstack neutron 192.0.2.20
  mkdir "$work/neutron/root/guest"
  cp "$run"/openstack-guest/{kernel,initrd,disk} "$work/neutron/root/guest/"
  on neutron ip address add 203.0.113.1/24 dev eth1
  for n in 1 2; do
    boot_openstack "hv$n" "192.0.2.2$n"
    on "hv$n" systemctl start openvswitch-switch
    use_userspace "hv$n" "192.0.2.2$n"
    on "hv$n" ovs-vsctl add-br br-ex -- set Bridge br-ex datapath_type=netdev
  done
}

start_heddle() { # [OPTION…] of Ansible
  prepare_ansible openstack.md "$package"
  play "$@"
}

start_ovn() {
  local n
  on neutron 'systemctl start ovn-central'
  await "OVN's databases listen" on neutron 'ovn-nbctl set-connection ptcp:6641 && ovn-sbctl set-connection ptcp:6642'
  for n in 1 2; do
    on "hv$n" ovs-vsctl set Open_vSwitch . external_ids:{system-id="hv$n",ovn-remote=tcp:192.0.2.20:6642,ovn-encap-type=geneve,ovn-encap-ip="192.0.2.2$n"}
    on "hv$n" "echo hv$n >/etc/openvswitch/system-id.conf && systemctl start ovn-host"
  done
}

logged() { # MACHINE COMMAND…
  on "$@" >>"$work/$1.log" 2>&1 || fail "'${*:2}' has failed on $1: $(tail -n 20 "$work/$1.log")"
}

write_settings() {
  local step
  for step in "3. Configure Neutron's server" '4. Configure the agents' '5. Configure Octavia'; do follow openstack.md "$step" >/dev/null; done
}

start_openstack() {
  local job
  "start_$peer" &
  job=$!
  write_settings
  logged neutron /lab/control prepare
  wait "$job"
  follow openstack.md '2. Connect the provider network'
  logged neutron /lab/control start
  logged hv1 /lab/compute 192.0.2.21 &
  logged hv2 /lab/compute 192.0.2.22
  wait $!
  logged neutron /lab/control fill
  await "Nova has both hosts" on neutron 'nova-manage cell_v2 discover_hosts && nova-manage cell_v2 list_hosts | grep -c hv | grep 2'
}
