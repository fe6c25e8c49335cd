- name: Copy the package
  ansible.builtin.copy:
    src: "{{ heddle_package }}"
    dest: /var/cache/heddle.deb
    mode: "0644"
  register: heddle_copy

- name: Update the lists of packages
  ansible.builtin.apt:
    update_cache: true
  changed_when: false
  when: heddle_update_cache | bool

- name: Prepare an upgrade
  when: inventory_hostname in heddle_joined and not ansible_check_mode
  block:
    - name: Compare the versions
      ansible.builtin.apt:
        deb: /var/cache/heddle.deb
      check_mode: true
      register: heddle_upgrade

    # Another member that is down or behind could cost the majority during the restart.
    - name: Wait until all members are live and have caught up
      ansible.builtin.command: heddlectl cluster --json
      register: heddle_cluster
      vars:
        members: "{{ (heddle_cluster.stdout | from_json).members }}"
      until:
        - heddle_cluster.rc == 0
        - members | map(attribute='live', default=false) is all
        - members | map(attribute='votes', default=false) is all
        - members | map(attribute='revision', default=0) | unique | length == 1
      retries: "{{ heddle_timeout | int // 2 }}"
      delay: 2
      changed_when: false
      when: heddle_upgrade is changed

    - name: Check that the cluster can be upgraded while it runs
      ansible.builtin.assert:
        that: (heddle_cluster.stdout | from_json).version | default(1) >= 10
        fail_msg: >-
          The cluster is below format version 10. First upgrade it to 0.5.0 with that release's collection,
          or stop all members and install the package on each.
        quiet: true
      when: heddle_upgrade is changed

    - name: Take a backup
      ansible.builtin.command:
        argv: [heddlectl, backup, "{{ file }}"]
        creates: "{{ file }}"
      vars:
        file: /var/backups/heddle-before-{{ heddle_copy.checksum[:12] }}.bin
      when: heddle_upgrade is changed

- name: Install the package
  ansible.builtin.apt:
    deb: /var/cache/heddle.deb
  register: heddle_installed
  when: not (ansible_check_mode and heddle_copy is changed)
