# Within the loop, the registered variable holds the result of the previous member.
- name: Look for a member that is ready
  ansible.builtin.command: heddlectl status --until-ready 10
  delegate_to: "{{ item }}"
  loop: "{{ heddle_candidates }}"
  register: heddle_probe
  ignore_unreachable: true
  check_mode: false
  changed_when: false
  failed_when: false
  when:
    - heddle_member is undefined
    - item == heddle_candidates[0] or not (heddle_probe is skipped or heddle_probe.rc | default(1) == 0)

# The check mode also runs before the cluster exists.
- name: Note its name
  ansible.builtin.set_fact:
    heddle_ready_member: >-
      {{ heddle_member | default(ready[0]) | default(heddle_candidates[0] if ansible_check_mode else '') }}
  vars:
    ready: "{{ heddle_probe.results | selectattr('rc', 'defined') | selectattr('rc', 'eq', 0) | map(attribute='item') | list }}"

- name: Stop without one
  ansible.builtin.fail:
    msg: None of the members {{ heddle_candidates | join(', ') }} is reachable and ready. Run "heddlectl doctor" on one of them.
  when: not heddle_ready_member
