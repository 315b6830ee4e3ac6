# shellcheck shell=bash
# Sourced by bin/differential: checks the options of --random and starts its program.
# shellcheck disable=SC2154  # the caller's options

random_sessions=baton.controller.differential.random.RandomSessions

# exec_random_sessions FILE...
exec_random_sessions() {
  local file files
  if [ -n "$regressions" ]; then
    [[ $# = 0 && -z $seed$only ]] || die -2 "--regressions chooses the sessions; omit files, --seed and --only"
    mapfile -t files < <(grep -l "^# Releases:.* $release" "$sessions"/random/*.session)
    [ ${#files[@]} -gt 0 ] || die "no file in $sessions/random names release $release"
    set -- "${files[@]}"
  fi
  [[ $# = 0 || -z $seed$only ]] || die -2 "--seed and --only generate sessions; omit them to replay $1"
  [[ ${seed:=$((SRANDOM % 1000000000))} =~ ^[0-9]{1,18}$ ]] || die -2 "--seed takes a number of up to 18 digits"
  [[ ${minutes:=10} =~ ^[1-9][0-9]{0,4}$ ]] || die -2 "--minutes 1 to 99999"
  # A lane mostly waits, so two cores keep many busy.
  [ -n "$lanes" ] || lanes=$(awk '/^MemAvailable/ { gib = int($2 / 2^20); print (gib < 1 ? 1 : gib > 16 ? 16 : gib) }' /proc/meminfo)
  [[ $lanes =~ ^[1-9][0-9]?$ ]] || die -2 "--lanes 1 to 99"
  [ "$slurmctld" != record ] || die -2 "to record a random session, copy it to $sessions and omit --random"
  for file in "$@"; do check_session_file "$file"; done
  read -ra java_options <<<"$brief_java"
  java_options+=("-Dtop=${here%/*}" "-Dclusters=$BATON_CLUSTERS" "-Dresults=${results:=${here%/*}/target/differential/$release}"
    "-Drelease=$release" "-Dagainst=$against" "-Dseed=$seed" "-Dminutes=$minutes" "-Dlanes=$lanes" "-Donly=$only" "-Dshrink=${shrink:-true}"
    "-DgivenRelease=$given_release")
  "$here/lib/packages" build
  [ -z "$print" ] || print_sessions "$@"
  # Finds mistakes in the grammar and the files before the set-up, which may take minutes.
  (print_sessions "$@" >/dev/null)
  need_root
  mkdir -p "$results" && [ -w "$results" ] || die "cannot write to $results (--keep)"
  "$here/lib/packages" cluster accounting
  [ "$release" = 22.05 ] || "$here/lib/roots" "$release"
  [[ $# -gt 0 || $against != "$here/baton" ]] || make_class_archive
  run_test_class controller "$random_sessions" "$@"
}

check_session_file() {
  [ ! -d "$1" ] || die -2 "$1 is a directory; name its files, as in ${1%/}/*.session"
  [ -f "$1" ] || die -2 "no session file $1; options must come before files"
  # RandomSessions reads a finding's release from its comments. Only the path tells it for a file without them.
  if [[ -z $given_release && $(realpath "$1") =~ ([0-9]{2}\.[0-9]{2})/(difference|intermittent|chance|failed|unjudged)/[^/]+$ ]]; then
    [ "${BASH_REMATCH[1]}" = "$release" ] || die -2 "$1 is a finding of another release; add --release ${BASH_REMATCH[1]}"
  fi
}

print_sessions() {
  java_options+=(-Dprint=true)
  run_test_class controller "$random_sessions" "$@"
}

# In the background, so that a signal to this script also ends its cluster.
make_class_archive() {
  say "checking the class archive; after a build, a test cluster makes a new one"
  "$here/lib/class-archive" >/dev/null &
  trap 'kill $!; exit 130' INT TERM
  wait $!
  trap - INT TERM
}
