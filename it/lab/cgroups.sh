# shellcheck shell=bash
# Control groups of version 2, for the machines of all labs. The sourcing script defines "fail".

# systemd enables only those controllers that its own units use.
enable_controllers() { # CONTROLLER…: for the groups directly below the root
  echo "${*/#/+}" >/sys/fs/cgroup/cgroup.subtree_control ||
    fail "cannot enable the cgroup controllers $*; a container needs the cgroup namespace of its host"
}

end_group() { # FOLDER: kills its processes, and removes it with the groups inside it
  local end=$((SECONDS + 120))
  [ -d "$1" ] || return 0
  echo 1 >"$1/cgroup.kill"
  # The processes leave their groups a moment after they are killed.
  until find "$1" -depth -type d -delete 2>/dev/null; do
    [ "$SECONDS" -lt "$end" ] || fail "the processes of $1 do not end"
    sleep 0.1
  done
}
