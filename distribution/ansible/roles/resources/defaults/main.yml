heddle_resources: []
heddle_absent_resources: []
