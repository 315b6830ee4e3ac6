# shellcheck shell=bash
# Sourced by bin/differential: plays sessions to one controller. It uses the caller's cluster, sessions,
# results, release, slurmctld, against.
# shellcheck disable=SC2154

# cluster_name SIDE LANE: as long on one side as on the other, since columns are cut at their width, and
# another for each run, since several may play at once.
cluster_name() {
  printf 'differ%s%07d%d\n' "${1:0:1}" "$$" "$2"
}

# play_lane LANE: takes one topic after another of those that are left.
play_lane() {
  local topic side sides
  while topic=$(next_topic) && [ -n "$topic" ]; do
    echo "== $topic, $(date +%T)"
    sides=()
    if [ "$slurmctld" = recorded ]; then
      mkdir -p "$results/$topic"
      cp "$(recording_of "$topic")" "$results/$topic/recorded"
    else
      play expected "$1" slurmctld "$topic" &
      sides+=($!)
    fi
    play actual "$1" "$against" "$topic" &
    sides+=($!)
    for side in "${sides[@]}"; do wait "$side" || return 1; done
    echo "   $topic done, $(date +%T)"
  done
}

# Takes the first line out of the file of topics.
next_topic() {
  (
    flock 9
    head -n 1 "$scratch/topics"
    sed -i 1d "$scratch/topics"
  ) 9>"$scratch/lock"
}

# play SIDE LANE CONTROLLER TOPIC: in a new cluster. What command N of a topic printed goes to
# results/TOPIC/SIDE/NNN.{command,out,err,status}, the job ids to results/TOPIC/SIDE/jobs, in the
# order of submission.
play() {
  local side=$1 controller=$3 topic=$4 name
  name=$(cluster_name "$side" "$2")
  play_topic "$results/$topic/$side" "$sessions/$topic.session"
  keep_logs "$side" "$topic"
  "$cluster" destroy "$name"
}

# play_topic OUT SESSION
play_topic() {
  # With two ids that do not exist, squeue treats even an empty list as a filter.
  local out=$1 text line number=0 job accepted_jobs=1,2
  declare -A jobs=()
  mkdir -p "$out"
  : >"$out/jobs"
  uname -srv >"$out/kernel"
  lines_for_release "$2" | "$here/comparison/side" start "$name" "$release" "$controller" $$
  settle
  while read -r text; do
    [ "$text" != end ] || break
    line=${text//'{JOBS}'/$accepted_jobs}
    for job in "${!jobs[@]}"; do line=${line//"{$job}"/${jobs[$job]}}; done
    case $line in
      '' | '#'* | 'conf '* | 'gres '* | 'file '* | 'nodes '*) ;;
      settle) settle ;;
      'event '*) "$here/comparison/side" event "$name" "${line#event }" </dev/null ;;
      'until '*) until_seen "${line#until }" ;;
      *) number=$((number + 1)); run_line "$number" "$text" "$line" ;;
    esac
  done < <(lines_for_release "$2")
}

# session_lines SESSION: with the lines of the topics that it includes.
session_lines() {
  local line
  while IFS= read -r line; do
    if [[ $line = 'include '* ]]; then session_lines "${1%/*}/${line#include }.session"; else printf '%s\n' "$line"; fi
  done <"$1"
}

# names_release LIST: whether a list such as "<23.11 24.11 25.11+" has the release.
names_release() {
  local word
  for word in $1; do
    case $word in
      '<'*) is_at_least "$release" "${word#<}" || return 0 ;;
      *+) ! is_at_least "$release" "${word%+}" || return 0 ;;
      "$release") return 0 ;;
    esac
  done
  return 1
}

# lines_for_release SESSION: without the conditions. A bare "end" stands where the release stops.
lines_for_release() {
  local line skip='^not ([0-9.<+ ]+): (.*)'
  while IFS= read -r line; do
    if [[ $line =~ $skip ]]; then
      names_release "${BASH_REMATCH[1]}" || printf '%s\n' "${BASH_REMATCH[2]}"
    elif [[ $line = 'end '* ]]; then
      ! names_release "${line#end }" || echo end
    else
      printf '%s\n' "$line"
    fi
  done < <(session_lines "$1")
}

# uses_slurmdbd SESSION...: whether the cluster of one of them has accounting.
uses_slurmdbd() {
  local session
  grep -q '^conf AccountingStorageType=accounting_storage/slurmdbd' < <(for session in "$@"; do session_lines "$session.session"; done)
}

keep_logs() {
  [ -z "$keep" ] || cp -r "$("$cluster" dir "$name")/log" "$results/$2/$1.log" || true
}

# run_line NUMBER TEXT LINE: a client's command, as it is written and with ids for the names of jobs; the
# id that it prints is kept if the line gives it a name.
run_line() {
  local file line=$3 label='' user command status round limit=60 said
  printf -v file '%s/%03d' "$out" "$1"
  if [[ $line =~ ^([a-z]+)\ =\ (.*)$ ]]; then
    label=${BASH_REMATCH[1]}
    line=${BASH_REMATCH[2]}
  fi
  user=${line%% *}
  command=${line#* }
  echo "${2#"${label:+$label = }"}" >"$file.command"
  client_words "$name" "$release" "$user"
  # what waits for ever is cut off; a line with forty calls of sacctmgr takes more than a minute on a busy machine
  [[ $command != *sacctmgr* ]] || limit=300
  # slurmctld from 24.11 on now and then refuses a change and tells a leftover errno instead of a reason.
  for round in 1 2 3 4 5 6 7 8 9; do
    status=0
    timeout "$limit" "${words[@]}" sh -c "$command" >"$file.out" 2>"$file.err" </dev/null || status=$?
    read -rd '' said <"$file.err" || true
    [[ $said = *'Resource temporarily unavailable for job'* ]] || break
  done
  echo "$status" >"$file.status"
  # All ids, named or not, so that ids after a submission that only one side took still compare.
  read -rd '' said <"$file.out" || true
  [[ $said =~ [0-9]+ ]] && job=${BASH_REMATCH[0]} || job=
  [[ ! $said =~ Granted\ job\ allocation\ ([0-9]+) ]] || job=${BASH_REMATCH[1]}
  [[ -z $label || $status != 0 || -z $job ]] || accepted_jobs+=,$job
  [[ ! $command =~ sbatch|salloc\ --no-shell|rest-submit|job/(submit|allocate) || $status != 0 || -z $job ]] || echo "$job" >>"$out/jobs"
  [ -z "$label" ] || jobs[$label]=${job:-0}
}

# in_login SCRIPT ARGUMENT...: a shell in the cluster, where a question costs a fraction of one from here. `look` becomes squeue:
# elsewhere than at the end it stands in $( ) or before a pipe.
in_login() {
  local script=$1
  shift
  client_words "$name" "$release" root
  "${words[@]}" sh -c "look() { exec squeue -h -a \"\$@\" 2>&1; }
$script" sh "$@" || true
}

# settle: until jobs and nodes have looked the same for two seconds, with nothing under way. What backfill plans for
# a node that nobody uses comes and goes; after ten seconds reasons may, too: from 24.11 on slurmctld tells its main
# scheduler's and backfill's in turn.
settle() {
  # shellcheck disable=SC2016  # expanded by the inner shell
  in_login 'before= same=0 round=0
    while [ $round -lt 30 ]; do
      now=$(look -t all -o "%i %T %r %N")
      nodes=$(exec sinfo -h -N -o "%N %T" 2>&1)
      case $nodes in *planned* | *-*) nodes=$(echo "$nodes" | sed "s/planned/idle/; s/-$//") ;; esac
      now="$now
$nodes"
      [ $round -lt 10 ] || now=$(echo "$now" | sed -E "s/^([0-9_]+ PENDING) .*/\1/")
      same=$((same + 1))
      [ "$now" = "$before" ] || same=0
      case $now in *COMPLETING* | *CONFIGURING* | *"PENDING None"* | *completing*) same=0 ;; esac
      [ $same -lt 2 ] || exit 0
      round=$((round + 1))
      last=$before before=$now
      sleep 1
    done
    printf "not settled:\n%s\nthen:\n%s\n" "$last" "$now"'
}

# until_seen 'JOB STATE', 'STEP RUNNING', 'JOB.* GONE' or 'idle': until the job is in the state, the step is
# there, the job has no numbered step, or no job is in any state but waiting.
until_seen() {
  local condition
  # a submission that both sides refused: the rest of the topic is played all the same
  [[ $1 != 0\ * && $1 != 0.* ]] || return 0
  # shellcheck disable=SC2016  # expanded by the inner shell
  case $1 in
    idle) condition='[ -z "$(look -t R,S,CG,CF -o %i)" ]' ;;
    *.'* GONE') condition='! look -s -j "${1%%.*}" -o %i | grep -qE "\.[0-9]+$"' ;;
    *.*) condition='look -s -o %i | grep -qFx "$1"' ;;
    *) condition='[ "$(look -t all -j "$1" -o "%i %T")" = "$1 $2" ]' ;;
  esac
  # shellcheck disable=SC2016  # expanded by the inner shell
  in_login 'round=0
    until '"$condition"'; do
      [ $round -lt 3000 ] || exit
      [ $round != 100 ] || { echo "not seen: $*, but:"; look -t all -o "%i %T %r"; }
      round=$((round + 1))
      sleep 0.2
    done' "${1% *}" "${1##* }"
}
