# shellcheck shell=bash disable=SC2154,SC2034 # the sourcing script sets $top, and uses the variables
# Folders and names of the test cluster. Source this file after it/common.sh.
readonly here=$top/it/kubernetes tools=$run/kubernetes-tools state=$run/kubernetes
# For network namespaces and cgroups, so that each working tree can have a cluster.
prefix=heddle-k8s-$(cksum <<<"$top" | cut -d ' ' -f 1)
readonly prefix
readonly patience=${PATIENCE:-300} # seconds

await() { # WHAT COMMAND…
  local end=$((SECONDS + patience)) output
  until output=$("${@:2}" 2>&1); do
    [ "$SECONDS" -lt "$end" ] || fail "no $1 after $patience s: $output"
    sleep 0.5
  done
}
