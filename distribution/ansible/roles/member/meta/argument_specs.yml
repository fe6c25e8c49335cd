argument_specs:
  main:
    short_description: Installs or upgrades a member, and creates or joins the cluster
    options:
      heddle_package:
        description: The Debian package, on the machine that runs Ansible.
        type: str
      heddle_name:
        description: The name of a new member. By default, its name in the inventory.
        type: str
      heddle_address:
        description: The IP address of a new member. By default, ansible_host.
        type: str
      heddle_timeout:
        description: Seconds to wait for members.
        type: int
        default: 600
      heddle_update_cache:
        description: Whether apt updates its lists.
        type: bool
        default: true
