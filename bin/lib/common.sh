# shellcheck shell=bash
# Sourced by all scripts below bin/: paths, messages and waiting.

# Without a fork: tests start thousands of scripts.
bin=${BASH_SOURCE[0]%/*}/..
[[ $bin = /* ]] || bin=$PWD/$bin

# What may be kept between runs and made again at any time: Debian roots, downloaded archives.
BATON_CACHE=${BATON_CACHE:-$HOME/.cache/baton}
# Where test clusters live; one directory each. Short, because a socket's path is limited to 107 bytes.
BATON_CLUSTERS=${BATON_CLUSTERS:-/tmp/baton-clusters}
export BATON_CACHE BATON_CLUSTERS

# For JVMs of test clusters, which live for seconds: what makes the ten thousandth request cheap is never repaid, nor is memory that is new,
# nor an archive of classes at another address each time. The quick compiler keeps its priority: on a busy machine it would never run.
# shellcheck disable=SC2034  # for those who start them
brief_java='-XX:TieredStopAtLevel=1 -XX:ThreadPriorityPolicy=0 -XX:+UseSerialGC -Xmn16m -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0'

# is_jdk HOME: whether that is JDK 25 or later.
is_jdk() {
  local release
  [ -x "$1/bin/javac" ] && [ -r "$1/release" ] || return 1
  read -rd '' release <"$1/release" || true
  [[ $release =~ JAVA_VERSION=\"([0-9]+) ]] && [ "${BASH_REMATCH[1]}" -ge 25 ]
}

# Maven, the JDK's tools and test clusters, which have a PATH of their own, all get the same JDK. Only the outermost script forks for it.
use_jdk() {
  local javac
  if ! is_jdk "${JAVA_HOME:-}"; then
    unset JAVA_HOME
    for javac in "$(readlink -f "$(command -v javac)")" /usr/lib/jvm/*/bin/javac; do
      if is_jdk "${javac%/bin/javac}"; then export JAVA_HOME=${javac%/bin/javac}; break; fi
    done
  fi
  [[ -z ${JAVA_HOME:-} || $PATH = "$JAVA_HOME/bin":* ]] || PATH=$JAVA_HOME/bin:$PATH
}
use_jdk

# For recorded clients. They send their whole environment, and no golden or fixture may show where this machine keeps its JDK.
# shellcheck disable=SC2034  # for the recorders
without_java=(env -u JAVA_HOME -u BATON_JAVA_OPTS)

say() {
  printf '%s %s\n' "$(date +%H:%M:%S)" "$*" >&2
}

# die [-STATUS] MESSAGE: 1 for what failed, 2 (-2) for wrong usage.
die() {
  local status=1
  case $1 in -[0-9]) status=${1#-}; shift ;; esac
  printf '%s: %s\n' "${0##*/}" "$*" >&2
  exit "$status"
}

# pom_property DIRECTORY NAME: a property of the pom.xml there, without the seconds that Maven needs to start.
pom_property() {
  sed -n "s|.*<$2>\(.*\)</$2>.*|\1|p" "$1/pom.xml"
}

need_root() {
  [ "$EUID" = 0 ] || die -2 "namespaces, chroot and several users need root"
}

# The name of a Slurm release's root: its Debian suite if it has one, and empty for the release installed on this machine.
suite_of() {
  local root
  find_root "$1"
  echo "${root##*/}"
}

# The directory that is / for the programs of a release.
root_of() {
  local root
  find_root "$1"
  echo "$root"
}

# find_root RELEASE: the same in `root`, for callers who count their forks.
find_root() {
  case $1 in
    22.05) root=/ ;;
    24.11) root=$BATON_CACHE/roots/trixie ;;
    26.05) root=$BATON_CACHE/roots/sid ;;
    *)
      [[ " ${unpackaged_releases[*]} " = *" $1 "* ]] ||
        die -2 "unknown Slurm release $1; Debian has 22.05, 24.11 and 26.05, and you can supply a root for ${unpackaged_releases[*]}"
      root=$BATON_CACHE/roots/slurm-$1
      ;;
  esac
}

# is_at_least RELEASE FIRST: whether a Slurm release, such as 24.11, is FIRST or a later one.
is_at_least() { ((${1/./} >= ${2/./})); }

# No Debian suite carries these, so no script can make their roots (docs/engineer/test-clusters.md).
unpackaged_releases=(23.02 23.11 24.05 25.05 25.11)

# run_test_class MODULE CLASS ARGUMENT...: replaces this shell by a program that lies among a module's tests; builds it if need be.
java_options=() # the JVM's
run_test_class() {
  local top module=$1 class=$2 lib classes libraries
  shift 2
  top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
  lib=$top/dist/target/baton/lib
  classes=$top/$module/target/test-classes
  if ! compgen -G "$lib/baton-*.jar" >/dev/null || [ ! -e "$classes/${class//.//}.class" ]; then
    (cd "$top" && mvn -B -q -ntp -P fast -DskipTests package >&2)
  fi
  libraries=$(sed -n "s/^libraries='\(.*\)'$/\1/p" "$top/dist/src/main/bin/baton")
  # shellcheck disable=SC2086  # several options
  exec java $libraries ${BATON_JAVA_OPTS:-} -XX:-UsePerfData -Dfile.encoding=UTF-8 "${java_options[@]}" -cp "$classes:$top/protocol/codec/target/test-classes:$lib/*" "$class" "$@"
}

# within SECONDS CONDITION...: waits until it holds, and fails if it has not come to hold by then.
within() {
  local within_ends=$((SECONDS + $1))
  shift
  until "$@"; do
    [ $SECONDS -lt $within_ends ] || return 1
    sleep 0.2
  done
}

# await_ready LOG BYTES SECONDS: until a controller says that it serves, after the first BYTES of its log. Nobody looks again and again
# meanwhile: that would take from the processor time that it starts with.
await_ready() {
  grep -q '^ready' < <(timeout "$3" tail -c "+$(($2 + 1))" -F "$1" 2>/dev/null)
}

# slurmctld_errors LOG: what slurmctld complains of, each once, such as a library that is not installed. At each start it
# also times the system's clock, and complains of a machine that is busy just then: that says nothing of its state.
slurmctld_errors() {
  sed -nE '/High latency for [0-9]+ calls to gettimeofday/d; s/^\[[^]]*\] ((error|fatal):.*)/\1/p' "$1" | sort -u
}

# running PID: false once the process is gone, or a zombie without other threads. Only then are its ports closed:
# the last thread of a killed JVM frees the heap first.
running() {
  local stat_fields
  read -r stat_fields 2>/dev/null <"/proc/$1/stat" || return 1
  read -ra stat_fields <<<"${stat_fields##*) }" # from the state on; the threads are the 18th
  [ "${stat_fields[0]}" != Z ] || [ "${stat_fields[17]}" -gt 1 ]
}

# has_exited PID: for `within`, which cannot negate its condition.
has_exited() { ! running "$1"; }
