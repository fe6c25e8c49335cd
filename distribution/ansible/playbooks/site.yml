- name: Members
  hosts: heddle_members
  become: true
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  tags: members
  roles: [heddle.cluster.member]

- name: Hosts
  hosts: heddle_hosts
  become: true
  gather_facts: false
  tags: hosts
  roles: [heddle.cluster.host]

- name: Clients
  hosts: heddle_clients
  become: true
  gather_facts: false
  tags: clients
  roles: [heddle.cluster.client]

- name: Networks
  hosts: "{{ heddle_member | default('heddle_members') }}"
  become: true
  gather_facts: false
  strategy: linear
  tags: networks
  tasks:
    # With run_once, an unreachable member would end the play.
    - name: Choose a member
      ansible.builtin.import_role:
        name: heddle.cluster.ready_member
      when: inventory_hostname == ansible_play_hosts[0]

    - name: Declare the resources there
      ansible.builtin.import_role:
        name: heddle.cluster.resources
      when: inventory_hostname == hostvars[ansible_play_hosts[0]].heddle_ready_member | default('')
