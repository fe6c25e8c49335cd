- name: Copy the package for hosts
  ansible.builtin.copy:
    src: "{{ heddle_host_package }}"
    dest: /var/cache/heddle-host.deb
    mode: "0644"
  register: heddle_copy

- name: Install the package for hosts
  ansible.builtin.apt:
    deb: /var/cache/heddle-host.deb
  when: not (ansible_check_mode and heddle_copy is changed)
