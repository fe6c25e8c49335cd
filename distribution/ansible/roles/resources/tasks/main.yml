- name: Look for the cluster
  ansible.builtin.stat:
    path: /var/lib/heddle/cluster/settings
  register: heddle_folder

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
    - heddle_folder.stat.exists or not ansible_check_mode
