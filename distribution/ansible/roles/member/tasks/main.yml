# A machine that does not answer stops the play, because it may have the only cluster.
- name: Find the machines that are members
  ansible.builtin.stat:
    path: /var/lib/heddle/cluster/settings
  delegate_to: "{{ item }}"
  loop: "{{ groups.heddle_members }}"
  register: heddle_folders

- name: Note their names
  ansible.builtin.set_fact:
    heddle_joined: "{{ heddle_folders.results | selectattr('stat.exists') | map(attribute='item') | list }}"

- name: Install or upgrade
  ansible.builtin.import_tasks: package.yml

- name: Create the cluster
  ansible.builtin.command:
    argv: [heddle, create, "{{ heddle_address }}", --name, "{{ heddle_name }}"]
    creates: /var/lib/heddle/cluster/settings
  when: not heddle_joined

- name: Join the cluster
  when: heddle_joined | length > 0 and inventory_hostname not in heddle_joined
  block:
    - name: Choose a member
      ansible.builtin.include_role:
        name: heddle.cluster.ready_member
      vars:
        heddle_candidates: "{{ heddle_joined }}"

    - name: Invite the member
      ansible.builtin.command:
        argv: [heddlectl, invite, member, "{{ heddle_name }}", --valid, 10m, --json]
      delegate_to: "{{ heddle_ready_member | default(inventory_hostname) }}"
      register: heddle_invitation
      changed_when: true

    # The token stays out of the task's arguments, which the machine logs.
    - name: Use the invitation
      ansible.builtin.shell:
        cmd: heddle join "$HEDDLE_INVITATION" --address {{ heddle_address | quote }}
        creates: /var/lib/heddle/cluster/settings
      environment:
        HEDDLE_INVITATION: "{{ '' if ansible_check_mode else (heddle_invitation.stdout | from_json).token }}"

- name: Start the member
  ansible.builtin.systemd:
    name: heddle
    state: started
    enabled: true
  when: not ansible_check_mode or inventory_hostname in heddle_joined

# A handler would not run for a member that an earlier run has installed.
- name: Wait for an upgraded or new member # noqa: no-handler
  ansible.builtin.command:
    argv: [heddlectl, status, --until-ready, "{{ heddle_timeout }}"]
  changed_when: false
  when: heddle_installed is changed or inventory_hostname not in heddle_joined
