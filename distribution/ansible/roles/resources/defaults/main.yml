heddle_resources: []
heddle_absent_resources: []
heddle_prune: false
heddle_force: false
