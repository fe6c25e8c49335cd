# shellcheck shell=bash
# What "control" and "compute" share. Both run inside their machines, and add to the settings of docs/how-to/openstack.md.
set -euo pipefail
readonly control=192.0.2.20 secret=lab metadata=198.51.100.254

merge() { crudini --merge --inplace "$1"; } # FILE <SETTINGS

account() { # SECTION…: all services use the administrator's
  local section
  for section; do
    cat <<END
[$section]
auth_type = password
auth_url = http://$control:5000/v3
username = admin
password = $secret
project_name = admin
user_domain_name = Default
project_domain_name = Default
region_name = regionOne
END
  done
}

# The address of the metadata service is in the code. Tests take one that is reserved for documentation.
move_metadata() {
  grep -rlE --include='*.py' '169\.254\.169\.254|a9fe:a9fe' /usr/lib/python3/dist-packages/{neutron_lib,neutron_tempest_plugin,tempest} |
    xargs sed -i "s/169\.254\.169\.254/$metadata/; s/a9fe:a9fe/c633:64fe/"
}

configure_nova() { # OWN_ADDRESS
  merge /etc/nova/nova.conf <<END
[DEFAULT]
my_ip = $1
transport_url = rabbit://guest:guest@$control/
initial_cpu_allocation_ratio = 32
initial_disk_allocation_ratio = 32
shutdown_timeout = 0
[vnc]
enabled = false
[spice]
enabled = false
$(account placement glance neutron)
metadata_proxy_shared_secret = $secret
END
}
