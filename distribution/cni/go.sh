# shellcheck shell=bash disable=SC2154 # the sourcing script sets $top
# Prepares the go command and enters this module. Source this file after it/common.sh.
"$top/distribution/cni/tools" || exit
PATH=$run/go/conda/bin:$PATH
unset GOROOT
# With -trimpath everywhere, builds, tests and linters share their compiled packages.
export GO111MODULE=on GOPATH=$run/go/path GOPROXY=off GOTOOLCHAIN=local GOFLAGS='-trimpath -buildvcs=false' CGO_ENABLED=0
[ -n "${HOME:-}" ] || export XDG_CACHE_HOME=$run/go/cache
cd "$top/distribution/cni" || exit
