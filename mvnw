#!/bin/sh
# Runs Maven: that of this machine if it is recent enough, or else one that it downloads once into ~/.m2/wrapper.
# MVNW_REPOURL names a Maven repository to download it from, instead of Apache's archive.
set -eu

version=3.10.3
sha512=7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff

fail() {
  echo "mvnw: $*" >&2
  exit 1
}

case $(mvn --batch-mode --version 2>/dev/null) in *'Apache Maven 3.1'[0-9].*) exec mvn "$@" ;; esac

name=apache-maven-$version
folder=${MAVEN_USER_HOME:-$HOME/.m2}/wrapper
if [ ! -d "$folder/$name" ]; then
  url=https://archive.apache.org/dist/maven/maven-3/$version/binaries/$name-bin.tar.gz
  [ -z "${MVNW_REPOURL:-}" ] || url=${MVNW_REPOURL%/}/org/apache/maven/apache-maven/$version/$name-bin.tar.gz
  mkdir -p "$folder"
  work=$(mktemp -d "$folder/download.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  echo "Downloading $url" >&2
  if command -v curl >/dev/null; then curl -fsSL "$url"; else wget -qO - "$url"; fi >"$work/archive" ||
    fail "cannot download Maven with curl or wget; install Maven 3.10, or set MVNW_REPOURL"
  sum=$(if command -v sha512sum >/dev/null; then sha512sum; else shasum -a 512; fi <"$work/archive")
  [ "${sum%% *}" = "$sha512" ] || fail "$url has a wrong checksum"
  tar -xzf "$work/archive" -C "$work"
  # Another run may have been faster.
  mv "$work/$name" "$folder/" || [ -d "$folder/$name" ]
  rm -rf "$work"
fi
exec "$folder/$name/bin/mvn" "$@"
