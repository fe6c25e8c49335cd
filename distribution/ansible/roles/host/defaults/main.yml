heddle_host_name: "{{ inventory_hostname }}"
heddle_update_cache: true
heddle_external_ids: {}
