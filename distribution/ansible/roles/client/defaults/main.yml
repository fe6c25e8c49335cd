heddle_member: "{{ groups.heddle_members[0] }}"
heddle_update_cache: true
heddle_programs: []
