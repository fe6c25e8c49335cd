# shellcheck shell=sh disable=SC2154 # bin/heddle sets $home, $script, $java_home, $class_path and $user_options
# The cache of classes, sourced by bin/heddle. It has the classes that a start loads, parsed and verified: as an
# ahead-of-time (AOT) cache. Each bundle still loads its own classes, and Java takes one from the cache only if its bytes
# are equal.
#
# Only "heddle cache" writes it, because it is code: a running controller must not be able to change it. The file's name
# has two checksums. The first covers Java and the distribution. The second covers the file, since Java may crash on a
# damaged one.

cache_folder=$home/cache
# Machine code would fit only the CPU that wrote the cache. Profiles would make Java compile code that only a start runs.
cache_flags='-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTRecordTraining -XX:-AOTReplayTraining'

checksum() { cksum | cut -d ' ' -f 1; }

# Prints the path of a cache for this Java and this distribution, up to the file's own checksum.
cache_prefix() {
  echo "$cache_folder/classes-$({
    echo "$class_path"
    cat "$home/version" "$java_home/release"
    IFS=:
    # shellcheck disable=SC2086
    stat -Lc '%s %Y' "$java_home/lib/server/libjvm.so" "$java_home/lib/modules" $class_path
  } 2>/dev/null | checksum)-"
}

# Succeeds if only root and the owner of the distribution can change the file or folder $1.
is_protected() {
  case $(stat -Lc '%u %A' "$1") in
    *' '?????w* | *w?) return 1 ;;
    '0 '* | "$(stat -c %u "$script") "*) ;;
    *) return 1 ;;
  esac
}

# Prints the path of the cache, or nothing if there is none that fits.
fitting_cache() {
  [ -d "$cache_folder" ] && is_protected "$cache_folder" || return 0
  prefix=$(cache_prefix)
  for file in "$prefix"*; do
    if [ -f "$file" ] && is_protected "$file" && [ "$file" = "$prefix$(checksum <"$file")" ]; then
      echo "$file"
      return
    fi
  done
} 2>/dev/null

# Succeeds if the user's options concern such caches, or may do so in a file. Java refuses many of them beside ours.
user_manages_cache() {
  case " $user_options" in
    *AOT* | *-Xshare* | *Shared[ACS]* | *ArchiveClasses* | *DumpLoadedClassList* | *[[:space:]]@* | *-XX:Flags=* | *VMOptionsFile*) ;;
    *) return 1 ;;
  esac
}

# Sets $cache for a start. If other options do not suit the cache, Java starts without it, and need not report that.
choose_cache() {
  cache=
  user_manages_cache || cache=$(fitting_cache)
  [ -z "$cache" ] || HEDDLE_JVM_FLAGS="$HEDDLE_JVM_FLAGS $cache_flags -Xlog:aot*=off,cds*=off"
}

cache_failure() {
  echo "heddle: cannot write the cache of classes: $*" >&2
  exit 1
}

# Becomes the command $2… for the member that the training starts, with the Java options $1. It gets none of the user's
# variables or configuration files, which may name the real ports and folders. It ends even if this script is killed.
in_training() {
  options=$1
  shift
  exec timeout --foreground --kill-after 300 900 env -i PATH="$PATH" TMPDIR="$work" JAVA_HOME="$java_home" \
    HEDDLE_JAVA_HOME="$java_home" HEDDLE_JAVA_OPTS="$cache_flags $options" HEDDLE_HEAP=256m HEDDLE_DATA="$work/data" \
    HEDDLE_OPENFLOW_PORT=$((port + 1)) HEDDLE_OVSDB_PORT=$((port + 2)) HEDDLE_GRPC_PORT=$((port + 3)) \
    HEDDLE_NORTHBOUND_PORT=$((port + 4)) HEDDLE_SOUTHBOUND_PORT=$((port + 5)) HEDDLE_SSH_PORT=$((port + 6)) \
    HEDDLE_HTTP_PORT=$((port + 7)) HEDDLE_METRICS_PORT=$((port + 8)) HEDDLE_WEB_PORT=$((port + 9)) HEDDLE_IPFIX_PORT=0 \
    HEDDLE_ETC="$home/lib/class-cache/etc" "$@" </dev/null >>log 2>&1
}

# Runs an empty cluster of one member on loopback, whose Java writes the file "classes" when it ends. Its ports need TLS,
# so other users of the machine cannot use them. They are above those that Linux chooses for connections.
train() {
  port=$((61000 + $(od -An -N2 -tu2 /dev/urandom) % 450 * 10))
  rm -rf data classes*
  : >log
  (in_training '' "$script" create "127.0.0.1:$port") || return
  (in_training "-XX:AOTCacheOutput=classes" "$script" run) &
  member=$!
  until grep -q '^Heddle is ready' log || ! kill -0 "$member" 2>/dev/null; do sleep 0.5; done
  grep -q '^Heddle is ready' log &&
    (in_training '' HEDDLE_CA=data/cluster/ca.pem HEDDLE_CERTIFICATE=data/cluster/certificate.pem HEDDLE_KEY=data/cluster/key.pem \
      "$home/bin/heddlectl" --server "127.0.0.1:$((port + 3))" network add training 192.0.2.0/24)
  trained=$?
  stop_training && [ "$trained" = 0 ] && (in_training "-XX:AOTCache=classes -XX:AOTMode=on --dry-run" "$script" run)
}

stop_training() {
  [ -n "$member" ] || return 0
  set -- "$member"
  member=
  kill "$1" 2>/dev/null
  wait "$1"
}

# The command "heddle cache".
write_cache() {
  # The packages run this beside the service. If the memory is too small for both, the kernel must end the training.
  { echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null
  [ -d "$cache_folder" ] || mkdir -m 755 "$(readlink -f "$cache_folder")" 2>/dev/null
  [ -w "$cache_folder" ] || cache_failure "$cache_folder is not writable; run this command as root or as the owner of $home"
  is_protected "$cache_folder" || cache_failure "only root or the owner of $home may own $cache_folder and write to it"
  exec 8<"$cache_folder"
  flock 8 || cache_failure "$cache_folder cannot be locked"
  if [ -z "$(fitting_cache)" ]; then
    # The training needs half of this. A running member on the same disk would stop taking part if it were full.
    [ "$(($(stat -fc '%a * %S' "$cache_folder") >> 20))" -ge 500 ] || cache_failure "$cache_folder has less than 500 MB free"
    prefix=$(cache_prefix) work=$cache_folder/training member=
    java_home=$(readlink -f "$java_home")
    trap 'stop_training; rm -rf "$work"' EXIT
    trap 'exit 1' HUP INT TERM
    rm -rf "$work"
    { mkdir "$work" && cd "$work"; } || cache_failure "$work cannot be prepared"
    # Another program may have one of the ports.
    train || train || cache_failure "the training start has failed: $(grep -v '^\[' log | tail -n 5)"
    file=$prefix$(checksum <classes)
    rm -f "$cache_folder"/classes-*
    { chmod 644 classes && mv classes "$file"; } || cache_failure "$file cannot be written"
  fi
  echo "The cache of classes fits Java $(java_version "$java_home") in $java_home."
}
