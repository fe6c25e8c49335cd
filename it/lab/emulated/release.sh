# shellcheck shell=bash disable=SC2034,SC2154 # for scripts that have sourced it/common.sh
# The Debian release of emulated machines, which LAB_DEBIAN names, and the folder for its files.
readonly release=${LAB_DEBIAN:-12}
readonly made=$run/emulated/$release
case $release in
  12) suite=bookworm ;;
  13) suite=trixie ;;
  *) fail "LAB_DEBIAN is 12 or 13, not '$release'" ;;
esac
