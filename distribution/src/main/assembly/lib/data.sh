# shellcheck shell=sh
# Finds the data directory for the commands in bin.

# Prints that of the distribution in folder $1. The default lies outside it, so that the store and the backups outlast
# the deletion of a release. A "data" inside it is a package's link, or holds a store already.
find_data() {
  if [ -n "${HEDDLE_DATA:-}" ]; then
    printf '%s\n' "$HEDDLE_DATA"
  elif [ -e "$1/data" ] || [ -L "$1/data" ]; then
    printf '%s\n' "$1/data"
  else
    case ${XDG_STATE_HOME:-} in
      /*) printf '%s\n' "$XDG_STATE_HOME/heddle" ;;
      *) printf '%s\n' "${HOME:-$(getent passwd "$(id -u)" | cut -d: -f6)}/.local/state/heddle" ;;
    esac
  fi
}
