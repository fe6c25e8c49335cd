# Within the loop, the registered variable holds the result of the last member that was reachable or skipped.
- name: Look for a member that is ready
  ansible.builtin.command: heddlectl status --until-ready 10
  delegate_to: "{{ item }}"
  loop: "{{ heddle_candidates }}"
  register: heddle_probe
  ignore_unreachable: true
  check_mode: false
  changed_when: false
  failed_when: false
  when: item == heddle_candidates[0] or not (heddle_probe.skipped | default(false) or heddle_probe.rc | default(1) == 0)

# If none is ready, the next command on a reachable one names the cause.
- name: Note its name
  ansible.builtin.set_fact:
    heddle_ready_member: "{{ (reached | selectattr('rc', 'eq', 0) | list + reached) | map(attribute='item') | first | default('') }}"
  vars:
    reached: "{{ heddle_probe.results | selectattr('rc', 'defined') | list }}"

- name: Stop without one
  ansible.builtin.fail:
    msg: None of the members {{ heddle_candidates | join(', ') }} is reachable.
  when: not heddle_ready_member
