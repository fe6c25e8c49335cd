argument_specs:
  main:
    short_description: Gives programs a key and a certificate that renews itself
    options:
      heddle_programs:
        description: The programs of this machine.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: The client is called NAME.MACHINE.
            type: str
            required: true
          role:
            description: What it may do.
            type: str
            required: true
            choices: [read, agent, write, admin]
          folder:
            description: The directory for its key and certificates.
            type: str
            required: true
          user:
            description: The owner of that directory.
            type: str
            default: root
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
