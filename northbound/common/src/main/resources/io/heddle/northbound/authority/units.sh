# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Installs and removes the units of systemd.

renewing_unit() { if [ "$type" = host ]; then echo heddle-renew; else echo "heddle-renew-$name" | tr @ :; fi; }

for_folder() { sed "s|/usr/sbin/heddle-join|/bin/sh \"$folder/heddle-join\"|; s|^\[Service]|&\nUser=$user|"; }

# The units run the script as the owner of its folder, because that user can replace it.
schedule() {
  unit=$(renewing_unit)
  user=$(stat -c %U "$folder")
  if [ "$timer" != no ] && [ "$(id -u)" = 0 ] && [ -d /run/systemd/system ]; then
    umask 022
    renew_service | for_folder >"/etc/systemd/system/$unit.service"
    renew_timer >"/etc/systemd/system/$unit.timer"
    [ "$type" != host ] || flows_service | for_folder >/etc/systemd/system/heddle-flows.service
    systemctl daemon-reload
    systemctl --quiet enable --now "$unit.timer"
    [ "$type" != host ] || { systemctl --quiet enable heddle-flows && systemctl restart heddle-flows; }
  else
    echo "No timer is installed. The certificate is valid for 90 days, so add this line with \"crontab -e\":"
    echo "@daily '$folder/heddle-join' renew"
  fi
}

remove_units() {
  for unit; do
    [ -w "/etc/systemd/system/$unit" ] || continue
    systemctl --quiet disable --now "$unit"
    rm "/etc/systemd/system/$unit"
    systemctl daemon-reload
  done
}
