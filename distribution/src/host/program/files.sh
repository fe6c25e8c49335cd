# shellcheck shell=sh disable=SC2154,SC2034 # the parts of heddle-join share their variables
# The folder with the key. It is the working directory of all commands, so its owner cannot swap it under a command of root.

# FOLDER/heddle-join is about its folder, and the installed command about the host.
default_folder() {
  case $0 in
    /usr/sbin/* | /sbin/* | /usr/bin/* | /bin/* | /usr/local/sbin/* | /usr/share/heddle-host/* | "$home"/*) echo "$host_folder" ;;
    */*) dirname "$0" ;;
    *) if [ -e "$0" ] && [ -e cluster ]; then echo .; else echo "$host_folder"; fi ;;
  esac
}

enter_folder() {
  folder=${folder:-$(default_folder)}
  CDPATH='' cd -- "$folder" 2>/dev/null || fail "cannot enter $folder; join first, run this as root, or name a client's --folder"
  folder=$PWD
}

# One command at a time. Some file systems have no locks.
lock_folder() {
  exec 9<.
  flock --timeout 300 --conflict-exit-code 75 9 2>/dev/null || [ $? != 75 ] || fail "another heddle-join still works in $folder"
}

read_identity() {
  if [ ! -f cluster ] || [ ! -e key.pem ]; then fail "$folder has no key; run or repeat the command that \"heddlectl invite\" prints"; fi
  type=$(values type) name=$(values name)
  check_name
}

is_host_folder() { [ "$type" = host ] && [ "$(pwd -P)" = "$(readlink -f "$host_folder")" ]; }

# belongs_to_root [FILE]: whether no other user can change it or the folder's CA or program, or replace a directory above them.
belongs_to_root() {
  for path in ca.pem heddle-join; do [ ! -e $path ] || set -- "$@" $path; done
  path=$(pwd -P)
  while [ -n "$path" ]; do
    set -- "$@" "$path"
    path=${path%/*}
  done
  others=$(find -L "$@" -maxdepth 0 \( ! -user 0 -o -perm /022 ! -perm -1000 \)) && [ -z "$others" ]
}

# as_owner DIRECTORY COMMAND...: root writes there with the rights of the owner, which gets the files and may have left links.
as_owner() (
  CDPATH='' cd -- "$1" && owner=$(stat -c %u:%g .) || exit
  shift
  [ "$owner" = 0:0 ] || ! is_root || exec setpriv --reuid "${owner%:*}" --regid "${owner#*:}" --clear-groups "$@"
  exec "$@"
)

# A link in the folder must not make root read a secret for the folder's owner.
get() { case $1 in /*) cat "$1" ;; *) as_owner . cat "$1" ;; esac; }

has_text() { [ -f "$1" ] && [ "$(cat "$1")" = "$2" ]; }

# put FILE TEXT [MODE]: the old file stays until the new one is complete and on the disk.
put() {
  [ -n "$2" ] || fail "the new $1 would be empty"
  ! has_text "$1" "$2" || return 0
  # shellcheck disable=SC2016 # the inner shell expands them
  printf '%s\n' "$2" | as_owner "$(dirname "$1")" sh -c '
    rm -f ".$1.new" && cat >".$1.new" && chmod "$2" ".$1.new" && sync ".$1.new" && mv -fT ".$1.new" "$1" && sync . && exit
    rm -f ".$1.new"
    exit 1' heddle-join "${1##*/}" "${3:-600}" || fail "cannot write $(readlink -m "$1"); check the free space and the owner"
}

# put_link LINK TARGET
put_link() {
  [ "$(readlink "$1")" != "$2" ] || return 0
  # shellcheck disable=SC2016 # the inner shell expands them
  as_owner "$(dirname "$1")" sh -c 'ln -sfn "$2" ".$1.new" && mv -fT ".$1.new" "$1" && sync .' heddle-join "${1##*/}" "$2" ||
    fail "cannot make the link $1; check the free space and the owner"
}

make_home() { [ -d "$home" ] || { mkdir -m 755 "$home" && sync "$etc"; }; }
