# shellcheck shell=bash disable=SC2154 # the sourcing script sets $top
# Prepares the go command and enters this module. Source this file after it/common.sh.
command -v go >/dev/null || fail "Go is missing; 'it/setup go' installs it"

# Debian's library packages form a GOPATH, so the module needs a place in one. Nothing is downloaded.
mkdir -p "$run/go/src/heddle.io"
[ "$run/go/src/heddle.io/cni" -ef "$top/distribution/cni" ] || ln -sfn "$top/distribution/cni" "$run/go/src/heddle.io/cni"
export GO111MODULE=off GOPATH=$run/go:/usr/share/gocode GOFLAGS='' CGO_ENABLED=0
[ -n "${HOME:-}" ] || export XDG_CACHE_HOME=$run/go/cache
cd "$run/go/src/heddle.io/cni" || exit
