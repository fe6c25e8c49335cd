heddle_update_cache: true
heddle_programs: []
