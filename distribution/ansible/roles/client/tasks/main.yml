- name: Install what the join needs
  ansible.builtin.apt:
    name: [curl, openssl]
    update_cache: "{{ heddle_update_cache }}"

- name: Give each program a certificate
  ansible.builtin.include_tasks: program.yml
  loop: "{{ heddle_programs }}"
  loop_control:
    loop_var: heddle_program
