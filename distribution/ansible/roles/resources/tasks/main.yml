- name: Look for the cluster
  ansible.builtin.stat:
    path: /var/lib/heddle/cluster/settings
  register: heddle_folder

- name: Remove resources, and then declare the others
  ansible.builtin.include_tasks: declare.yml
  loop:
    - {command: heddlectl declare - --absent, resources: "{{ heddle_absent_resources }}"}
    - {command: heddlectl declare -, resources: "{{ heddle_resources }}"}
  loop_control:
    label: "{{ item.command }}"
  when: item.resources | length > 0 and (heddle_folder.stat.exists or not ansible_check_mode)
