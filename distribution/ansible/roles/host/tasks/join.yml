- name: Choose a member
  ansible.builtin.import_role:
    name: heddle.cluster.ready_member

- name: Keep a revoked host out
  ansible.builtin.import_role:
    name: heddle.cluster.ready_member
    tasks_from: not_revoked.yml
  vars:
    heddle_invitee: "{{ heddle_host_name }}"

- name: Invite the host
  ansible.builtin.command:
    argv: [heddlectl, invite, host, "{{ heddle_host_name }}"]
  delegate_to: "{{ heddle_ready_member }}"
  register: heddle_invitation
  changed_when: true

# The token stays out of the task's arguments, which the machine logs.
- name: Use the invitation
  ansible.builtin.shell:
    cmd: eval "$HEDDLE_INVITATION"
  environment:
    HEDDLE_INVITATION: "{{ heddle_invitation.stdout | default('') }}"
  changed_when: true
