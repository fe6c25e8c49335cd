- name: Create the folder
  ansible.builtin.file:
    path: "{{ heddle_program.folder }}"
    owner: "{{ heddle_program.user | default('root') }}"
    mode: u=rwx,g-w,o=
    state: directory

- name: Look for the key, and for an interrupted join
  ansible.builtin.stat:
    path: "{{ heddle_program.folder }}/{{ item }}"
  loop: [key.pem, joining]
  register: heddle_files

- name: Join the cluster
  when: heddle_files.results | map(attribute='stat.exists') | list != [true, false]
  block:
    - name: Choose a member
      ansible.builtin.include_role:
        name: heddle.cluster.ready_member

    - name: Keep a revoked program out
      ansible.builtin.include_role:
        name: heddle.cluster.ready_member
        tasks_from: not_revoked.yml
      vars:
        heddle_invitee: "{{ heddle_program.name }}.{{ inventory_hostname }}"

    - name: Invite the program
      ansible.builtin.command:
        argv: [heddlectl, invite, client, "{{ heddle_program.name }}.{{ inventory_hostname }}", --role, "{{ heddle_program.role }}"]
      delegate_to: "{{ heddle_ready_member | default(inventory_hostname) }}"
      register: heddle_invitation
      changed_when: true

    # The token stays out of the task's arguments, which the machine logs.
    - name: Use the invitation
      ansible.builtin.shell:
        cmd: eval "$HEDDLE_INVITATION" '--folder "$HEDDLE_FOLDER"'
      environment:
        HEDDLE_INVITATION: "{{ heddle_invitation.stdout | default('') }}"
        HEDDLE_FOLDER: "{{ heddle_program.folder }}"
      changed_when: true
