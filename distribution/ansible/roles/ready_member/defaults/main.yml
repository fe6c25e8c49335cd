heddle_candidates: "{{ groups.heddle_members }}"
