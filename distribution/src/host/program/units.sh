# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# Installs and removes the units of systemd.

systemd_folder=/etc/systemd/system

renewing_unit() { if [ "$type" = host ]; then echo heddle-renew; else echo "heddle-renew-$name" | tr @ :; fi; }

has_systemd() { is_root && [ -d /run/systemd/system ]; }

# A join decides this with --timer. Later commands keep the decision.
wants_units() {
  has_systemd && [ "$timer" != no ] && { [ -n "$timer" ] || [ -L "$systemd_folder/timers.target.wants/$(renewing_unit).timer" ]; }
}

is_masked() { [ "$(readlink "$systemd_folder/$1")" = /dev/null ]; }

# put_unit NAME TEXT: with the paths of this machine in the place of the package's.
put_unit() {
  ! is_masked "$1" || return 0
  escaped=$(printf '%s\n' "$folder" | sed 's/[|&\\]/\\&/g; s/%/%%/g')
  put "$systemd_folder/$1" "$(printf '%s\n' "$2" |
    sed "s|heddle-join renew\$|& --folder \"$escaped\"|; s|/usr/sbin/heddle-join|/bin/sh \"$program\"|")" 644
}

# Units that this script has written would hide those of the package. An operator's units stay.
yield_to_package() {
  written='^ExecStart=/bin/sh ".*/heddle-join"'
  if grep -qs "$written" $systemd_folder/heddle-renew.service; then
    is_masked heddle-renew.timer || rm -f $systemd_folder/heddle-renew.timer
    rm $systemd_folder/heddle-renew.service
  fi
  for service in heddle-flows.service "$guard_unit"; do
    ! grep -qs "$written" "$systemd_folder/$service" || rm "$systemd_folder/$service"
  done
}

# The checksum of the program for which a host's units were last started. It is written last.
started=$home/started
program_checksum() { if [ "$program" = "$packaged" ]; then cat "${packaged%/*}"/*; else cat "$program"; fi | cksum; }

install_units() {
  unit=$(renewing_unit)
  if [ "$type" = host ] && [ -z "$timer" ] && has_text "$started" "$(program_checksum)"; then return; fi
  if [ "$type" = host ] && [ "$program" = "$packaged" ]; then
    yield_to_package
  else
    put_unit "$unit.service" "$(renew_service)"
    put_unit "$unit.timer" "$(renew_timer)"
    [ "$type" != host ] || put_unit heddle-flows.service "$(flows_service)"
  fi
  systemctl daemon-reload
  is_masked "$unit.timer" || systemctl --quiet enable --now "$unit.timer"
  if [ "$type" = host ] && ! is_masked heddle-flows.service; then
    systemctl --quiet enable heddle-flows.service
    systemctl restart heddle-flows.service
  fi
  sync $systemd_folder $systemd_folder/*.target.wants
  if [ "$type" = host ]; then make_home && put "$started" "$(program_checksum)" 644; fi
}

advise_cron() {
  ! wants_units || return 0
  echo "No timer is installed. The certificate is valid for 90 days, so add this line with \"crontab -e\":"
  if [ "$program" = ./heddle-join ]; then echo "@daily '$folder/heddle-join' renew"; else echo "@daily '$program' renew --folder '$folder'"; fi
}

remove_units() {
  has_systemd || return 0
  set -- "$(renewing_unit).timer" "$(renewing_unit).service"
  if [ "$type" = host ]; then
    set -- "$@" heddle-flows.service "$guard_unit"
    rm -f "$started"
  fi
  for unit; do
    if { [ -e "$systemd_folder/$unit" ] || { [ "$type" = host ] && [ -e "$packaged" ]; }; } && ! is_masked "$unit"; then
      systemctl --quiet disable --now "$unit"
      rm -f "$systemd_folder/$unit"
    fi
    # A removed package leaves these.
    rm -f $systemd_folder/*.target.wants/"$unit"
  done
  systemctl daemon-reload
}
