- name: Install Open vSwitch
  ansible.builtin.apt:
    name: [openvswitch-switch, curl, openssl]
    update_cache: "{{ heddle_update_cache }}"
  register: heddle_packages

- name: Set the external_ids of Open vSwitch
  ansible.builtin.shell: |
    set -e
    found=$(ovs-vsctl --timeout=60 --bare --columns=_uuid find Open_vSwitch {{ setting }})
    if [ -z "$found" ]; then
      {{ ansible_check_mode | lower }} || ovs-vsctl --timeout=60 set Open_vSwitch . {{ setting }}
      echo changed
    fi
  vars:
    text: "{{ item.value if item.value is string else item.value | to_json }}"
    setting: "{{ ('external_ids:' ~ item.key ~ '=' ~ text | string | to_json) | quote }}"
  loop: "{{ heddle_external_ids | dict2items }}"
  check_mode: false
  register: heddle_setting
  changed_when: heddle_setting.stdout == 'changed'
  when: not (ansible_check_mode and heddle_packages is changed)

- name: Look for the host's key
  ansible.builtin.stat:
    path: /etc/openvswitch/heddle/key.pem
  register: heddle_key

- name: Join the cluster
  when: not heddle_key.stat.exists
  block:
    - name: Invite the host
      ansible.builtin.command:
        argv: [heddlectl, invite, host, "{{ heddle_host_name }}"]
      delegate_to: "{{ heddle_member }}"
      register: heddle_invitation
      changed_when: true

    # The token stays out of the task's arguments, which the machine logs.
    - name: Use the invitation
      ansible.builtin.shell:
        cmd: eval "$HEDDLE_INVITATION"
        creates: /etc/openvswitch/heddle/key.pem
      environment:
        HEDDLE_INVITATION: "{{ heddle_invitation.stdout | default('') }}"

# The playbook does not invite a host that has a key, because that would undo a revocation.
- name: Check that the host is connected
  ansible.builtin.command: ovs-vsctl --timeout=60 --bare --columns=target find Manager is_connected=true
  register: heddle_managers
  until: "'ssl:' in heddle_managers.stdout"
  retries: 20
  delay: 3
  changed_when: false
  when: not ansible_check_mode
