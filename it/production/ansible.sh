# shellcheck shell=bash disable=SC2154 # the sourcing script sets $top and $work
# Runs the collection's playbook on the machines of machines.sh.

prepare_ansible() { # PAGE PACKAGE: the page prints the inventory
  # The machines have no SSH server. The last two arguments of ssh are the address and the command.
  cat >"$work/ssh" <<'END'
#!/bin/bash
exec nsenter --target "$(cat "$(dirname "$0")/${*: -2:1}")" --mount --uts --ipc --net --pid --cgroup -- \
  /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root sh -c "${*: -1}"
END
  chmod +x "$work/ssh"
  export LC_ALL=C.UTF-8 ANSIBLE_HOME=$work/home ANSIBLE_SSH_EXECUTABLE=$work/ssh ANSIBLE_SSH_ARGS='' ANSIBLE_SSH_TRANSFER_METHOD=piped ANSIBLE_PIPELINING=1
  awk '/^```/ {code = /yaml/; next} code' "$top/docs/$1" >"$work/inventory.yml"
  cp "$2" "$work/heddle.deb"
  ansible-galaxy collection install "$top/distribution/ansible" </dev/null 2>&1 | tail -n 1
}

# The machines reach no mirror.
try() { ansible-playbook -i "$work/inventory.yml" -u root -e heddle_update_cache=false heddle.cluster.site "$@" >"$work/play.log" 2>&1 </dev/null; }

# shellcheck disable=SC2120 # the arguments are optional
play() { try "$@" || fail "the playbook has failed: $(tail -n 30 "$work/play.log")"; }
