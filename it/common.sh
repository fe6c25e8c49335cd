# shellcheck shell=bash disable=SC2154 # the sourcing script sets $top
# Functions that the scripts share. Source this file with the repository's top folder as $top.
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin

# The folder for everything that these scripts write, except Maven's target folders. Git ignores it.
readonly run=$top/.run

fail() {
  printf '%s: %s\n' "$(basename "$0")" "$*" >&2
  exit 1
}

manual_page() { find "$top/docs" -name "$1" | grep . || fail "the manual has no page $1"; } # FILE_NAME → its path

bold() { # a headline, bold on a terminal
  if [ -t 1 ]; then printf '\n\033[1m%s\033[0m\n' "$*"; else printf '\n%s\n' "$*"; fi
}

java_release() { # JAVA_HOME → its release, such as 25, or nothing if it is not a JDK
  [ -x "$1/bin/javac" ] || return 0
  if [ -r "$1/release" ]; then
    sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release"
  else
    "$1/bin/javac" -version 2>&1 | sed -n 's/^javac \([0-9]*\).*/\1/p'
  fi
}

# The libraries use sun.misc.Unsafe, which later versions remove step by step.
readonly required_java=25

find_jdk() { # → the JAVA_HOME for building and running, or nothing
  local on_path home
  on_path=$(readlink -f "$(command -v javac || true)" || true)
  for home in "${JAVA_HOME:-}" "${on_path%/bin/javac}" /usr/lib/jvm/*; do
    [ -n "$home" ] || continue
    if [ "$(java_release "$home")" = "$required_java" ]; then
      printf '%s' "$home"
      return 0
    fi
  done
}

use_jdk() {
  JAVA_HOME=$(find_jdk)
  [ -n "$JAVA_HOME" ] || fail "no JDK $required_java found; set JAVA_HOME, or run 'it/setup build' on Debian 13"
  export JAVA_HOME
}

take_build_lock() { # because two Maven runs in one working tree overwrite each other's output
  mkdir -p "$run"
  # A caller may hold it already.
  [ /dev/fd/7 -ef "$run/build.lock" ] || exec 7>"$run/build.lock"
  if ! flock -n 7; then
    echo "Waiting for another build in this working tree."
    flock 7
  fi
}

share_build() { # [OPTION OF it/tools/build]: builds once for all commands of this script, and holds the lock until it ends
  [ "${BUILT:-0}" = 0 ] || return 0
  take_build_lock
  "$top/it/tools/build" "$@"
  export BUILT=1
}

choose_depth() { # DEFAULT: exports DEPTH, the one switch for how much tests check
  DEPTH=${DEPTH:-$1}
  export DEPTH=${DEPTH,,}
  [[ $DEPTH =~ ^(quick|thorough|complete)$ ]] || fail "DEPTH is quick, thorough or complete, not '$DEPTH'"
}

choose_rotation() { # exports a fresh ROTATION unless it is set. Tests then take other samples and seeds than in CI
  ROTATION=${ROTATION:-$((SRANDOM % 1000000000))}
  [[ $ROTATION =~ ^[0-9]{1,9}$ ]] || fail "ROTATION must be a number of at most nine digits, not '$ROTATION'"
  export ROTATION=$((10#$ROTATION))
}

version_of() { # DISTRIBUTION → such as 1.2.0 or 1.3.0-dev
  sed 's/ .*development build)$/-dev/; s/ .*//' "$1/version"
}

extract_debian() { # SUITE PACKAGES FOLDER LOG: unpacks packages of any release with all that they depend on
  command -v mmdebstrap >/dev/null || fail "mmdebstrap is missing; 'it/setup go' installs it"
  mmdebstrap --variant=extract --include="$2" "$1" "$3" >"$4" 2>&1 || fail "cannot fetch Debian $1: $(tail -n 5 "$4")"
}

unpack() { # FOLDER COMMAND…: unpacks the Debian packages that the command names, without installing them
  local folder=$1 file
  shift
  rm -rf "$folder" "$folder.new"
  mkdir -p "$folder.new/packages"
  # What apt-get knows of packages may be old, or nothing.
  (cd "$folder.new/packages" && { download "$@" || { apt-get -q update && download "$@"; }; }) ||
    fail "apt-get cannot fetch $("$@" | xargs)"
  for file in "$folder.new"/packages/*.deb; do dpkg -x "$file" "$folder.new"; done
  rm -rf "$folder.new/packages"
  mv "$folder.new" "$folder"
}

download() { # COMMAND…
  local names
  mapfile -t names < <("$@")
  [ ${#names[@]} != 0 ] && apt-get -q -o APT::Sandbox::User=root download "${names[@]}"
}
