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

- name: Install or upgrade heddle-host
  ansible.builtin.import_tasks: package.yml
  when: heddle_host_package is defined

- name: Look for the host's key, and for an interrupted join
  ansible.builtin.stat:
    path: /etc/openvswitch/heddle/{{ item }}
  loop: [key.pem, joining]
  register: heddle_files

- name: Join the cluster, or update the host with its own key
  ansible.builtin.include_tasks:
    file: "{{ 'update.yml' if found == [true, false] else 'join.yml' }}"
  vars:
    found: "{{ heddle_files.results | map(attribute='stat.exists') | list }}"

# The playbook does not invite a host that has a key, because that would undo a revocation.
- name: Check that the host is connected
  ansible.builtin.command: ovs-vsctl --timeout=60 --bare --columns=target find Manager is_connected=true
  register: heddle_managers
  until: "'ssl:' in heddle_managers.stdout"
  retries: 20
  delay: 3
  changed_when: false
  when: not ansible_check_mode
