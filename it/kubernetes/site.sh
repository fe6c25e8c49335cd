# shellcheck shell=bash disable=SC2154,SC2034 # the sourcing script sets $top, and uses the variables
# Folders and names of the test cluster. Source this file after it/common.sh.
readonly here=$top/it/kubernetes tools=$run/kubernetes-tools state=$run/kubernetes
# For network namespaces and cgroups, so that each working tree can have a cluster.
prefix=heddle-k8s-$(cksum <<<"$top" | cut -d ' ' -f 1)
readonly prefix
# The node with the control plane. In the cluster of KERNEL=1, n1 and n2 are emulated.
if [ "${KERNEL:-0}" != 0 ] || [ -e "$state/emulated" ]; then readonly control=n3; else readonly control=n1; fi
readonly api_address=192.0.2.1${control#n}
readonly patience=${PATIENCE:-300} # seconds

await() { # WHAT COMMAND…
  local end=$((SECONDS + patience)) output
  until output=$("${@:2}" 2>&1); do
    [ "$SECONDS" -lt "$end" ] || fail "no $1 after $patience s: $output"
    sleep 0.5
  done
}
