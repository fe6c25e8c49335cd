heddle_candidates: "{{ [heddle_member] if heddle_member is defined else groups.heddle_members }}"
