# shellcheck shell=bash
# Sourced by bin/bench: how well a cluster is used, and how long jobs wait, while users' jobs come in for some time. Both
# controllers have as many simulated nodes and are given the same jobs at the same time. It uses the caller's top, quick,
# record and progress, and what bench-sides.sh and simulated-nodes.sh define.
# shellcheck disable=SC2154

day_nodes=64 day_cores=4
# 18 cores for 36 seconds on average: a tenth more than the nodes have.
day_jobs=(--clients 1 --every 2330 --like-users --tasks 1-128 --sleep 5-120)

measure_day() {
  local minutes=20 side sides=()
  [ "$quick" = 0 ] || minutes=5
  progress "day: $minutes minutes of users' jobs, both controllers at a time"
  for side in slurmctld baton; do
    day_of "$side" $((minutes * 60)) >"$results.$side" &
    sides+=($!)
  done
  for side in "${sides[@]}"; do wait "$side" || die "a side of the day failed"; done
  for side in slurmctld baton; do
    jq -c --arg side "$side" --argjson minutes "$minutes" '{case: "day", $side, $minutes} + .' "$results.$side" | record .
    rm -f "$results.$side"
  done
}

# day_of SIDE SECONDS: JSON of what came of it.
day_of() {
  local name dir
  name=$(cluster_of "$1")
  describe_nodes $day_nodes $day_cores 4000
  cluster create "$name" "${node_options[@]}" --owner $$ --set DefMemPerCPU=100 --set MinJobAge=100000 --set SlurmctldDebug=info >&2
  dir=$(cluster dir "$name")
  start_side "$1" >&2
  start_nodes "$name" ctl:6817 $day_nodes $day_cores 4000
  load "$1" submit "${day_jobs[@]}" --seconds "$2" >/dev/null
  # who still waits has waited until now
  cluster client "$name" 22.05 root squeue -h -t all -o '%V %S %T' >"$dir/log/jobs"
  stop_nodes "$name"
  jq -n --argjson seconds "$2" --argjson waited "$(waits <"$dir/log/jobs")" --slurpfile nodes "$dir/log/nodes.json" \
    '$waited + {busy: ([$nodes[0].coresBusy[] | select(.[0] <= $seconds) | .[1]] | add / length / $nodes[0].cores)}'
  cluster destroy "$name" >&2
}

# Lines of submission, start and state; the start of a job that waits is what somebody expects.
waits() {
  local submitted started state now
  now=$(date +%s)
  while read -r submitted started state; do
    case $state in
      PENDING) echo "1 $((now - $(date -d "$submitted" +%s)))" ;;
      *) echo "0 $(($(date -d "$started" +%s) - $(date -d "$submitted" +%s)))" ;;
    esac
  done | sort -k 2n | awk '
    { wait[NR] = $2; sum += $2; waiting += $1 }
    END { printf "{\"jobs\": %d, \"waiting\": %d, \"meanWait\": %.1f, \"medianWait\": %d}\n", NR, waiting, sum / NR, wait[int((NR + 1) / 2)] }'
}
