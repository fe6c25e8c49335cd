# shellcheck shell=sh
# A host for the tests of heddle-join, in the mount namespace of the shell that reads this file. $here is this directory.
# All changes to /etc, /usr, /var/lib and /tmp go to one small disk in memory. The host has a real ovsdb-server, but no switch
# and no running systemd: "ovs-vsctl" and "systemctl" in this directory stand in for these. "nft" has a network of its own.
# shellcheck disable=SC2154 # HostMachine sets $here

# shellcheck disable=SC2034 # for the tests' commands
folder=/etc/openvswitch/heddle
state=/run/test disk=/run/test/disk

boot() {
  mount -t tmpfs -o mode=755 none /run && mkdir -p $disk $state/bin $state/running /run/systemd/system /run/openvswitch &&
    cp "$here/ovs-vsctl" "$here/systemctl" "$here/nft" $state/bin && cp "$here/step" "$here"/*.gz $state && chmod +x $state/bin/* $state/step &&
    touch $state/net && unshare --net=$state/net true && mount -t tmpfs -o size=4m none $disk || return
  for directory in etc usr var/lib; do
    mkdir -p $disk/upper/$directory $disk/scratch/$directory &&
      mount -t overlay -o lowerdir=/$directory,upperdir=$disk/upper/$directory,workdir=$disk/scratch/$directory none /$directory || return
  done
  mkdir -m 1777 $disk/tmp && mkdir -p /etc/openvswitch /etc/systemd/system || return
  unset OVS_SYSCONFDIR XDG_CONFIG_HOME
  export TMPDIR=$disk/tmp OVS_RUNDIR=/run/openvswitch PATH=$state/bin:/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin
  ovsdb-tool create $state/conf.db /usr/share/openvswitch/vswitch.ovsschema &&
    ovsdb-server $state/conf.db --remote=punix:$OVS_RUNDIR/db.sock -vconsole:off -vsyslog:off --detach &&
    ovs-vsctl init -- set-manager ptcp:6640:127.0.0.1 -- set Open_vSwitch . external_ids:ovn-encap-ip=192.0.2.21
}

released() { zcat "$state/heddle-join-$1.gz"; }

with_strongswan() { mkdir -p /etc/ipsec.d/cacerts /etc/ipsec.d/certs /etc/ipsec.d/private /etc/strongswan.d; }

with_bridges() {
  ovs-vsctl add-br br-int -- add-br br-ex \
    -- add-port br-int to-ex -- set Interface to-ex type=patch options:peer=to-int external_ids:iface-id=public-localnet \
    -- add-port br-ex to-int -- set Interface to-int type=patch options:peer=to-ex \
    -- add-port br-int own -- set Port own external_ids:heddle=interface -- set Interface own type=internal external_ids:iface-id=own
}

# with_tunnel MARK: in the external_ids of its port.
with_tunnel() {
  ovs-vsctl --may-exist add-br br-int -- add-port br-int to-hv2 -- set Port to-hv2 "external_ids:$1" \
    -- set Interface to-hv2 type=vxlan options:remote_ip=192.0.2.22 options:dst_port=8472
}

require_ipsec() {
  ovs-vsctl set Port to-hv2 external_ids='{ovn-chassis-id=hv2, heddle-ipsec=true}' -- set Interface to-hv2 options:remote_name=hv2
}

# guards PORTS: whether clear text is dropped in both directions.
guards() { [ "$(nft list ruleset | grep -c "udp dport { $1 } .* ipsec missing drop")" = 2 ]; }

is_unguarded() { rules=$(nft list ruleset) && [ -z "$rules" ]; }

# soon COMMAND...: waits until it succeeds.
soon() {
  for _ in $(seq 300); do
    ! "$@" || return 0
    sleep 0.1
  done
  return 1
}

own_files() { find $disk/upper -type f -printf '/%P\n'; }

# with_fault FAULT STEP COMMAND: each program that the command starts is a "step" first.
with_fault() {
  : >$state/unflushed
  $state/step --begin
  env FAULT="$1" STEP="$2" REAL_PATH="$PATH" PATH="$STEPS" /usr/bin/setsid --wait /bin/sh -c "$3"
  ended=$?
  rm -f $disk/filler
  [ "$1" != POWER_CUT ] || $state/step --cut-power
  return $ended
}

# is_accepted FOLDER: whether the member takes its files as they are.
is_accepted() {
  cd "$1" && curl -fsS --noproxy '*' --cacert ca.pem --cert certificate.pem --key key.pem -d "$(printf %064d 0)" "https://$SERVER/join/report"
}

# All that a command should have achieved, without keys and times.
describe() {
  find $disk/upper $disk/tmp \( -type f -o -type l \) -printf '%P %u %m %l' \( -empty -printf ' empty\n' -o -printf '\n' \) | sort
  own_files | grep -E '/heddle-join$|/systemd/|\.conf$' | grep -v system-id | sort | xargs -r cksum
  cat /etc/openvswitch/system-id.conf 2>/dev/null
  grep -r . $state/running | sort
  nft list ruleset
  ovs-vsctl get-ssl -- get-manager -- list-br -- get Open_vSwitch . external_ids other_config -- --bare --columns=name list Interface | sort
  [ ! -s /etc/ipsec.d/certs/heddle.pem ] || cmp /etc/ipsec.d/certs/heddle.pem $folder/certificate.pem
}
