# The script of 0.4.0 and earlier cannot update itself, so the first update runs that of a member.
- name: Update heddle-join and its units
  ansible.builtin.shell: |
    for program in /usr/sbin/heddle-join /etc/heddle-host/heddle-join; do
      [ ! -e $program ] || exec sh $program update
    done
    folder=/etc/openvswitch/heddle answered=no
    if [ -n "$(find -H /etc/openvswitch $folder $folder/ca.pem -maxdepth 0 ! -user root)" ]; then
      echo "Another user can change $folder/ca.pem; set heddle_host_package." >&2
      exit 1
    fi
    for server in $(sed -n 's/^http //p' $folder/cluster); do
      s=$(curl -fsSg --noproxy '*' --connect-timeout 10 --max-time 60 --cacert $folder/ca.pem "https://$server/join") || continue
      case $s in *[[:space:]]version=[0-9]*) exec sh -c "$s" heddle-join update ;; esac
      answered=yes
    done
    [ $answered = yes ] && echo "The members are too old to update hosts."
  register: heddle_update
  changed_when: "'is updated' in heddle_update.stdout"
