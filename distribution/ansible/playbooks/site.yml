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
  hosts: "{{ heddle_member | default('heddle_members[0]') }}"
  become: true
  gather_facts: false
  tags: networks
  roles: [heddle.cluster.resources]
