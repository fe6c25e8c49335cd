# Each resource has a line, so that a message gives its position in the list.
# Without "string", Ansible would turn a single line into Python's syntax.
- name: Plan
  ansible.builtin.command:
    cmd: heddlectl declare - --plan {{ '--force' if heddle_force | bool else '' }}
    stdin: "{{ heddle_file | map('to_json') | join('\n') | string }}"
  check_mode: false
  register: heddle_plan
  changed_when: heddle_plan.rc == 7
  failed_when: heddle_plan.rc not in [0, 7, 8]

- name: Show the plan
  ansible.builtin.debug:
    var: heddle_plan.stdout_lines
  when: heddle_plan.stdout_lines | length > 1

- name: Commit
  ansible.builtin.command:
    cmd: heddlectl declare - {{ '--force' if heddle_force | bool else '' }}
    stdin: "{{ heddle_file | map('to_json') | join('\n') | string }}"
  changed_when: true
  when: heddle_plan.rc == 7
