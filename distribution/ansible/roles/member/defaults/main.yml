heddle_name: "{{ inventory_hostname }}"
heddle_address: "{{ ansible_host }}"
heddle_update_cache: true
heddle_timeout: 600
