# The script comes from a member, because that of an older host cannot update itself.
- name: Update heddle-join and its units
  ansible.builtin.shell: |
    folder=/etc/openvswitch/heddle answered=no
    for server in $(sed -n 's/^http //p' $folder/cluster); do
      s=$(curl -fsSg --noproxy '*' --connect-timeout 10 --max-time 60 --cacert $folder/ca.pem "https://$server/join") || continue
      case $s in *'heddle-join update'*) exec sh -c "$s" heddle-join update ;; esac
      answered=yes
    done
    [ $answered = yes ] && echo "The members are too old to update hosts."
  register: heddle_update
  changed_when: "'is updated' in heddle_update.stdout"
