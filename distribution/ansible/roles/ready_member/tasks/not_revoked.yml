# A revoked machine can delete its own key, and a new invitation would end the revocation.
- name: Look for a revocation
  ansible.builtin.command:
    argv: [heddlectl, list, Identity, --json, --where, "name={{ heddle_invitee }}", --where, revoked=true]
  delegate_to: "{{ heddle_ready_member | default(inventory_hostname) }}"
  register: heddle_revocation
  changed_when: false

- name: Stop at a revoked name
  ansible.builtin.fail:
    msg: >-
      {{ heddle_invitee }} is revoked or has left. Delete it from the inventory, or list it in the extra variable heddle_readmit.
  when:
    - heddle_revocation.stdout | default('') is search('revoked')
    - heddle_invitee not in (heddle_readmit | default('')).split(',')
