# shellcheck shell=bash disable=SC2154 # the sourcing script sets $folder, $lab, $northbound and $southbound
# Neutron's database, server and agents, for the scripts "neutron" and "move" beside this file.

export PYTHONDONTWRITEBYTECODE=1
readonly api=http://127.0.0.1:${NEUTRON_PORT:-9696}
at_server=() # the prefix for commands on the machine of the server, unless it is this one

daemon() { # NAME COMMAND…: runs it in a process group of its own, beyond the reach of the terminal's Ctrl-C
  setsid "${@:2}" >>"$folder/$1.log" 2>&1 </dev/null &
  echo $! >"$folder/$1.pid"
  disown
}

ours() { # PID: a file with a pid outlives its process, and a recycled pid must not cost a stranger its life
  tr '\0' ' ' 2>/dev/null <"/proc/$1/cmdline" | grep -qF "$folder/"
}

stop_daemons() { # NAME…
  local name pid tries
  for name in "$@"; do
    pid=$(cat "$folder/$name.pid" 2>/dev/null) || continue
    if ours "$pid"; then
      kill -TERM -- "-$pid" 2>/dev/null || true
      for ((tries = 100; tries > 0; tries--)); do
        kill -0 -- "-$pid" 2>/dev/null || break
        sleep 0.1
      done
      kill -9 -- "-$pid" 2>/dev/null || true
    fi
    rm "$folder/$name.pid"
  done
}

stop_proxies() { # one per network, which the metadata agent leaves running
  local file pid
  for file in "$folder"/state*/external/pids/*.haproxy; do
    pid=$(cat "$file" 2>/dev/null) || continue
    ! ours "$pid" || kill -9 "$pid"
    rm "$file"
  done
}

# Neutron has the address of the metadata service in its code. Tests take one that is reserved for documentation.
metadata_address() {
  mkdir -p "$folder/python"
  cat >"$folder/python/sitecustomize.py" <<'END'
try:
    from neutron_lib import constants
except ImportError:
    pass
else:
    constants.METADATA_V4_IP = "203.0.113.254"
    constants.METADATA_CIDR = constants.METADATA_V4_CIDR = "203.0.113.254/32"
END
  export PYTHONPATH=$folder/python
}

configuration() { # for Neutron's server and its agents
  cat <<END
[DEFAULT]
core_plugin = ml2
service_plugins = ovn-router
auth_strategy = noauth
transport_url = fake://
bind_host = 127.0.0.1
bind_port = ${api##*:}
api_workers = 2
agent_down_time = 6
notify_nova_on_port_status_changes = false
notify_nova_on_port_data_changes = false
state_path = $folder/state
api_paste_config = /usr/share/neutron-common/api-paste.ini
[database]
connection = mysql+pymysql://root@localhost/neutron?unix_socket=$folder/database.socket
[oslo_concurrency]
lock_path = $folder/state
[ml2]
mechanism_drivers = ovn
type_drivers = geneve,vlan,flat
tenant_network_types = geneve
extension_drivers = port_security
[ml2_type_geneve]
vni_ranges = 1:65536
max_header_size = 38
[ml2_type_vlan]
network_vlan_ranges = phys
[ovn]
ovn_nb_connection = $northbound
ovn_sb_connection = $southbound
ovn_metadata_enabled = true
[agent]
root_helper = env
END
}

start_database() { # one of its own, for Neutron's tables need MariaDB
  mariadb-install-db --no-defaults --user=root --datadir="$folder/database" --auth-root-authentication-method=normal \
    --skip-test-db >"$folder/install.log" 2>&1 || fail "no database: see ${folder#"$top/"}/install.log"
  daemon database "${at_server[@]}" mariadbd --no-defaults --user=root --datadir="$folder/database" --socket="$folder/database.socket" \
    --skip-networking --innodb-flush-log-at-trx-commit=0
  wait_for "database" mariadb --no-defaults --socket="$folder/database.socket" -e 'CREATE DATABASE neutron CHARACTER SET utf8'
  "${at_server[@]}" neutron-db-manage --config-file "$folder/neutron.conf" upgrade heads >"$folder/tables.log" 2>&1 ||
    fail "Neutron's tables are not made: see ${folder#"$top/"}/tables.log"
}

metadata_agent() { # HOST SOUTHBOUND [ARGUMENT…]
  cat >"$folder/metadata-$1.conf" <<END
[DEFAULT]
nova_metadata_host = 127.0.0.1
state_path = $folder/state-$1
[ovn]
ovn_sb_connection = $2
[ovs]
ovsdb_connection = unix:$("$lab" exec "$1" printenv OVS_RUNDIR)/db.sock
END
  mkdir -p "$folder/state-$1"
  # The agent makes interfaces beside those of the host's switch, so it runs in the host's namespace. It removes network
  # namespaces that it takes for its own; it is shown no others. A process keeps them while the agent restarts.
  if [ ! -e "$folder/mounts-$1.pid" ]; then
    # shellcheck disable=SC2016 # the inner shell expands it
    daemon "mounts-$1" "$lab" exec "$1" unshare --mount sh -c \
      'mount -t tmpfs none /run/netns && touch "$0" && exec sleep infinity' "$folder/mounts-$1.ready"
    wait_for "mounts of $1" test -e "$folder/mounts-$1.ready"
  fi
  daemon "metadata-$1" "$lab" exec "$1" nsenter --mount --target "$(cat "$folder/mounts-$1.pid")" neutron-ovn-metadata-agent \
    --config-file "$folder/neutron.conf" --config-file "$folder/metadata-$1.conf" "${@:3}"
}
