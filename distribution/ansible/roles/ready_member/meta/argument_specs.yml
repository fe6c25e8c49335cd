argument_specs:
  main:
    short_description: Sets heddle_ready_member to the first member that is ready
    options:
      heddle_candidates:
        description: The machines to try. By default, heddle_member or the group heddle_members.
        type: list
        elements: str
      heddle_member:
        description: The member that invites and commits. By default, the first one that is ready.
        type: str
