- name: Look for the cluster
  ansible.builtin.stat:
    path: /var/lib/heddle/cluster/settings
  register: heddle_folder

- name: Look for a single controller
  ansible.builtin.command: heddlectl uplink list
  check_mode: false
  register: heddle_single
  changed_when: false
  failed_when: false
  when: ansible_check_mode and not heddle_folder.stat.exists

- name: Declare and remove resources in one commit
  ansible.builtin.include_tasks: declare.yml
  vars:
    heddle_file: >-
      {{ heddle_resources
         + ([{'owner': heddle_owner}] if heddle_owner is defined else [])
         + ([{'prune': true}] if heddle_prune | bool else [])
         + ([{'absent': heddle_absent_resources}] if heddle_absent_resources | length > 0 else []) }}
  when:
    - (heddle_resources + heddle_absent_resources) | length > 0
    - heddle_folder.stat.exists or not ansible_check_mode or heddle_single.rc == 0
