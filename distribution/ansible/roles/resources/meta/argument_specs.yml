argument_specs:
  main:
    short_description: Declares networks, ports and other resources in one commit, on a member
    options:
      heddle_resources:
        description: The resources to add or update, as in a file for "heddlectl declare".
        type: list
        elements: dict
        default: []
      heddle_absent_resources:
        description: The resources to remove.
        type: list
        elements: dict
        default: []
      heddle_owner:
        description: The owner of the resources.
        type: str
      heddle_prune:
        description: Whether to remove the owner's other resources.
        type: bool
        default: false
      heddle_force:
        description: Whether a change may prune ports that are up, open ports as a side effect, or delete rows of other clients.
        type: bool
        default: false
