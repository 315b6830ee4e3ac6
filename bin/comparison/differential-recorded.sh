# shellcheck shell=bash
# Sourced by bin/differential: what slurmctld's clients printed when a session was played to it, kept beside the sessions.
# It uses the caller's here, sessions, results, release.
# shellcheck disable=SC2154

recording_of() { echo "$sessions/recorded/$release/$1"; }

# session_key TOPIC: all that decides what slurmctld's clients print: its version, and a sum of the session and of the
# configuration of its cluster.
session_key() {
  local lines program settings dir=/cluster nodes=3 cpus=2 memory=2000 controllers=1
  lines=$(lines_for_release "$sessions/$1.session")
  session_settings <<<"$lines"
  printf 'slurmctld %s, session ' "$(chroot "$(root_of "$release")" slurmctld -V | cut -d' ' -f2)"
  {
    grep -v '^\(#\|$\)' <<<"$lines"
    for program in "$here"/comparison/programs/*; do
      ! grep -qw "programs/${program##*/}" <<<"$lines" || cat "$program"
    done
    print_slurm_conf differ "${settings[@]}"
  } | sha256sum | cut -c1-16
}

# check_recordings TOPIC...: refuses what was recorded of another session.
check_recordings() {
  local topic key again=()
  for topic in "$@"; do
    key=$(session_key "$topic")
    [ "$(head -n 1 "$(recording_of "$topic")" 2>/dev/null)" = "$key" ] || again+=("$topic")
  done
  [ ${#again[@]} = 0 ] || die -2 "not recorded as they are now, with this machine's slurmctld $release: ${again[*]}
  bin/differential --release $release --record ${again[*]}    keeps what slurmctld says
  bin/differential --release $release --live ${again[*]}      asks it only this time"
}

# record TOPIC: keeps what was played to slurmctld.
record() {
  mkdir -p "$sessions/recorded/$release"
  in_java Recording "$results" "$(recording_of "$1")" "$(session_key "$1")" "$1"
}
