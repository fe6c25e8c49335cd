#!/bin/sh
# Runs Maven: that of this machine if it is recent enough, or else one that it downloads once into ~/.m2/wrapper.
# MVNW_REPOURL names a Maven repository to download it from, instead of Apache's archive.
set -eu

version=3.9.11
sha512=bcfe4fe305c962ace56ac7b5fc7a08b87d5abd8b7e89027ab251069faebee516b0ded8961445d6d91ec1985dfe30f8153268843c89aa392733d1a3ec956c9978

fail() {
  echo "mvnw: $*" >&2
  exit 1
}

case $(mvn --batch-mode --version 2>/dev/null) in *'Apache Maven 3.'[89].* | *'Apache Maven 3.1'[0-9].*) exec mvn "$@" ;; esac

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
    fail "cannot download Maven with curl or wget; install Maven 3.8 or 3.9, or set MVNW_REPOURL"
  sum=$(if command -v sha512sum >/dev/null; then sha512sum; else shasum -a 512; fi <"$work/archive")
  [ "${sum%% *}" = "$sha512" ] || fail "$url has a wrong checksum"
  tar -xzf "$work/archive" -C "$work"
  # Another run may have been faster.
  mv "$work/$name" "$folder/" || [ -d "$folder/$name" ]
  rm -rf "$work"
fi
exec "$folder/$name/bin/mvn" "$@"
