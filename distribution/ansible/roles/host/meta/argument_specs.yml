argument_specs:
  main:
    short_description: Joins a host, or updates it with its own key
    options:
      heddle_host_name:
        description: The name of a new host. By default, its name in the inventory.
        type: str
      heddle_host_package:
        description: The Debian package heddle-host, on the machine that runs Ansible. Without it, members serve the software.
        type: str
      heddle_external_ids:
        description: Settings in the external_ids of Open vSwitch.
        type: dict
        default: {}
      heddle_readmit:
        description: Revoked names that may join again, separated by commas.
        type: str
      heddle_member:
        description: The member that invites and commits. By default, the first one that is ready.
        type: str
      heddle_update_cache:
        description: Whether apt updates its lists.
        type: bool
        default: true
