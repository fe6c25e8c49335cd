# shellcheck shell=bash disable=SC2154 # the sourcing script shares the variables
# Runs the commands that a page of the manual prints. A fenced block names its place in its first line: "# on hv1",
# "# on each host", or "# on hv1, in FILE" for settings.
#
# The commands run in a subshell, with the name of their place in $machine. The sourcing script defines the functions
# systemctl and heddlectl, and lists in $replacements what the lab has instead of the page's addresses.

declare -A replacements

files() { echo "$folder/files/$1"; } # MACHINE → the folder that stands for its root

section() { # PAGE HEADING → the text up to the next heading, with the lab's addresses
  local printed edits=()
  grep -qx "##* $2" "$(manual_page "$1")" || fail "$1 has no section '$2'"
  for printed in "${!replacements[@]}"; do edits+=(-e "s|${printed//./\\.}\\b|${replacements[$printed]}|g"); done
  sed -n "/^##* $2\$/,/^##/p" "$(manual_page "$1")" | sed -e '' "${edits[@]}"
}

# Puts a test certificate where an invited client has its files.
give_certificate() { # MACHINE CLIENT FOLDER
  install -D "$folder/pki/ca.pem" "$(files "$1")$3/ca.pem"
  cp "$folder/pki/$2.pem" "$(files "$1")$3/certificate.pem"
  cp "$folder/pki/$2-key.pem" "$(files "$1")$3/key.pem"
}

run_printed() { (run_as "$@"); } # MACHINE COMMANDS

run_as() { # MACHINE COMMANDS
  machine=$1
  export OVS_RUNDIR=$LAB_RUN/$LAB_PREFIX/hosts/$machine/run
  mkdir -p "$(files "$machine")"/etc/{default,heddle,openvswitch,neutron/plugins/ml2}
  eval "$(sed -e "s|/etc/heddle/tls|$folder/pki|g" -e "s|/etc/|$(files "$machine")&|g" <<<"$2")"
}

prints_nothing() { run_printed "$@" >"$folder/printed" 2>&1 && [ ! -s "$folder/printed" ]; } # MACHINE COMMANDS

# Commands with a printed output only look at a result. They are repeated until they succeed, as in GuidesIT.
run_block() { # FIRST_LINE TEXT [NEXT_LINE]; on several hosts at the same time
  local text=$2 places place jobs=() job
  [[ $1 =~ ^#\ on\ ([^,]+)(,\ in\ (.+))?$ ]] || fail "a block of the manual names no machine: $1"
  places=("${BASH_REMATCH[1]}")
  [ "${places[0]}" != 'each host' ] || places=("${hosts[@]}")
  [ -z "${BASH_REMATCH[3]}" ] || text="cat >${BASH_REMATCH[3]} <<'END'"$'\n'"${text}END"
  printf '%s\n%s' "$1" "$2"
  for place in "${places[@]}"; do
    if [[ $text == *'# prints nothing'* ]]; then
      wait_for "empty output (${folder#"$top/"}/printed)" prints_nothing "$place" "$text"
    elif [ "${3:-}" = '```text' ]; then
      wait_for "success of these commands" run_printed "$place" "$text"
    else
      run_printed "$place" "$text" </dev/null &
      jobs+=($!)
    fi
  done
  for job in "${jobs[@]}"; do wait "$job" || fail "these commands of the manual have failed"; done
}

follow() { # PAGE HEADING: runs the section's fenced blocks
  local page lines at first='' text
  page=$(section "$@")
  mapfile -t lines <<<"$page"
  for ((at = 0; at < ${#lines[@]}; at++)); do
    [[ ${lines[at]} == '```sh' || ${lines[at]} == '```ini' ]] || continue
    first=${lines[at + 1]} text=
    for ((at += 2; ; at++)); do
      [ "${lines[at]}" != '```' ] || break
      text+=${lines[at]}$'\n'
    done
    run_block "$first" "$text" "${lines[at + 1]:-}"
  done
  [ -n "$first" ] || fail "'$2' of $1 has no commands"
}
