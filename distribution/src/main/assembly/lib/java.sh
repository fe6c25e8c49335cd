# shellcheck shell=sh
# Finds Java for bin/heddle and bin/heddlectl. A machine's default Java is often older.

# The libraries use sun.misc.Unsafe, which later versions of Java remove step by step.
required_java=25

# Prints the feature version of the Java in folder $1, or nothing.
java_version() {
  [ -x "$1/bin/java" ] || return 0
  if [ -r "$1/release" ]; then
    sed -n 's/^JAVA_VERSION="\{0,1\}\([0-9]*\).*/\1/p' "$1/release"
  else
    "$1/bin/java" -version 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p' | head -n 1
  fi
}

java_fits() { [ "$(java_version "$1")" = "$required_java" ]; }

# Prints the folder of the first Java that fits, or fails.
find_java() {
  on_path=$(readlink -f "$(command -v java)") || on_path=
  for candidate in "${HEDDLE_JAVA_HOME:-}" "${JAVA_HOME:-}" "${on_path%/bin/java}" /usr/lib/jvm/*; do
    if [ -n "$candidate" ] && java_fits "$candidate"; then
      echo "$candidate"
      return
    fi
  done
  return 1
}
