# shellcheck shell=bash disable=SC2154 # the sourcing script sets $top and $work
# Runs the collection's playbook on the machines of machines.sh: over SSH, as a user who needs sudo.

admit_ansible() { # MACHINE
  on "$1" "useradd --create-home --shell /bin/sh deploy && install -d -o deploy /home/deploy/.ssh &&
    echo '$(cat "$work/key.pub")' >/home/deploy/.ssh/authorized_keys &&
    echo 'deploy ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/deploy && systemctl start ssh systemd-user-sessions"
  echo "* $(on "$1" cat /etc/ssh/ssh_host_ed25519_key.pub)" >>"$work/known_hosts"
}

prepare_ansible() { # PAGE PACKAGE: the page prints the inventory
  local root
  ssh-keygen -q -t ed25519 -N '' -f "$work/key"
  for root in "$work"/*/root; do admit_ansible "$(basename "${root%/root}")"; done
  # No connection outlasts a run, because tests cut machines off between two runs.
  export LC_ALL=C.UTF-8 ANSIBLE_HOME=$work/home ANSIBLE_PIPELINING=1 \
    ANSIBLE_SSH_ARGS="-F none -o UserKnownHostsFile=$work/known_hosts -o ControlMaster=auto -o ControlPersist=10m -o ControlPath=$work/ssh-%h"
  awk '/^```/ {code = /yaml/; next} code' "$(manual_page "$1")" >"$work/inventory.yml"
  cp "$2" "$work/heddle.deb"
  ansible-galaxy collection install "$top/distribution/ansible" </dev/null 2>&1 | tail -n 1
}

# The machines reach no mirror.
try() {
  local status=0 socket
  ansible-playbook -i "$work/inventory.yml" -u deploy --private-key "$work/key" -e heddle_update_cache=false heddle.cluster.site "$@" \
    >"$work/play.log" 2>&1 </dev/null || status=$?
  for socket in "$work"/ssh-*; do [ ! -S "$socket" ] || ssh -q -F none -S "$socket" -O exit machine || true; done
  return "$status"
}

# shellcheck disable=SC2120 # the arguments are optional
play() { try "$@" || fail "the playbook has failed: $(tail -n 30 "$work/play.log")"; }

changes_nothing() { # MACHINES [OPTION…]
  play "${@:2}"
  [ "$(grep -c ' changed=0 ' "$work/play.log")" = "$1" ] || fail "a further run has changed something: $(cat "$work/play.log")"
}

start_pings() { # VM ADDRESS
  (while [ ! -e "$work/enough" ]; do in_network "$1" ping -q -c 20 -i 0.1 -W 10 "$2" | grep transmitted || true; done >>"$work/pings") &
  pingers+=($!)
}

lose_no_ping() {
  touch "$work/enough"
  wait "${pingers[@]}"
  [ -s "$work/pings" ] || fail "no ping was sent"
  ! grep -v ' 20 received' "$work/pings" || fail "packets were lost"
  echo "All $((20 * $(wc -l <"$work/pings"))) pings were answered."
}
