- name: Update heddle-join and its units
  ansible.builtin.shell: |
    for program in /usr/sbin/heddle-join /etc/heddle-host/heddle-join; do
      [ ! -e $program ] || exec sh $program update
    done
    echo "heddle-join is not installed; set heddle_host_package, or see update-hosts.md in the manual." >&2
    exit 1
  register: heddle_update
  changed_when: "'is updated' in heddle_update.stdout"
