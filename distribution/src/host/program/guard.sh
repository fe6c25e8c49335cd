# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Drops tunnel packets in clear text while the network requires IPsec. Without these rules, Linux sends them whenever it lacks
# the policies of ovs-monitor-ipsec.

guard_unit=heddle-ipsec.service guard_table='inet heddle_ipsec'
# The guarded UDP ports, or "none". At a boot, the rules must be there before Open vSwitch can be asked.
guarded_ports=$home/ipsec-ports

tunnel_rows() { ovs-vsctl --timeout=5 --bare "$@" 2>/dev/null; }

# Only tunnels of Heddle or OVN that are meant to be in clear text lift the guard, so the host's first tunnel is guarded too.
ports_to_guard() {
  marks=$(tunnel_rows --columns=external_ids find Port 'external_ids:ovn-chassis-id!=""' \
    -- --columns=external_ids find Port external_ids:heddle=shared-tunnel) || return
  case $marks in *heddle-ipsec=true* | '') ;; *) echo none && return ;; esac
  options=$(tunnel_rows --columns=options find Interface 'options:remote_name!=""') || return
  { printf '4789\n6081\n' && echo "$options" | sed -n 's/.*dst_port=\([0-9][0-9]*\).*/\1/p'; } | sort -nu | paste -sd ,
}

# Replaces the table in one transaction. guard_rules PORTS
guard_rules() {
  printf 'table %s\ndelete table %s\n' "$guard_table" "$guard_table"
  [ "$1" = none ] || cat <<END
table $guard_table {
  chain output { type filter hook output priority 0; udp dport { $1 } rt ipsec missing drop; }
  chain input { type filter hook input priority 0; udp dport { $1 } meta ipsec missing drop; }
}
END
}

load_guard() {
  rules=$(guard_rules "$1")
  echo "$rules" | nft -f - || fail "nft cannot load the rules against clear text; install nftables, and run this as root"
  loaded=$1
}
loaded=

# The rules come before the file, so that a full disk cannot delay them.
update_guard() {
  guarded=$(ports_to_guard) || guarded=${loaded:-$(cat "$guarded_ports" 2>/dev/null)} || guarded=4789,6081
  if [ "$guarded" != "$loaded" ] || { [ "$guarded" != none ] && ! nft list table "$guard_table" >/dev/null 2>&1; }; then
    load_guard "$guarded"
  fi
  make_home
  put "$guarded_ports" "$guarded" 644
}

# Prints a line for each change of tunnels or tables, such as a firewall's "flush ruleset". Ends with the database server.
guard_events() {
  nft monitor destroy tables &
  ovsdb-client --format=json monitor-cond Open_vSwitch '[["type","==","geneve"],["type","==","vxlan"]]' Interface options 2>/dev/null || true
  kill $!
  echo ended
}

guard_tunnels() {
  case $#,${2:-} in 1, | 2,--once) ;; *) fail "guard-tunnels takes only --once" ;; esac
  update_guard
  while [ $# = 1 ]; do
    guard_events | while read -r _; do update_guard; done
    loaded=
    sleep 1
  done
}

install_guard() {
  update_guard
  if ! wants_units || is_masked $guard_unit; then
    echo "No unit guards the tunnels. At each boot, run \"$program guard-tunnels\" before Open vSwitch starts, and keep it running."
    return
  fi
  [ "$program" = "$packaged" ] || put_unit $guard_unit "$(ipsec_service)"
  systemctl daemon-reload
  systemctl --quiet enable $guard_unit
  systemctl restart $guard_unit
  sync "$systemd_folder" "$systemd_folder"/*.target.wants
}

remove_guard() {
  ! command -v nft >/dev/null || load_guard none
  rm -f "$guarded_ports" "$home/.ipsec-ports.new"
}
