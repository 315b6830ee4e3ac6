# shellcheck shell=bash
# Sourced by bin/bench: a large cluster with a full queue is asked, comes back from maintenance, and has its queue cancelled. It uses the
# caller's quick, record and progress, and what bench-sides.sh and simulated-nodes.sh define.
# shellcheck disable=SC2154,SC2016  # the caller's; jq's variables

# One side after the other: the nodes of two such clusters would keep the cores busy.
measure_large() {
  local side
  for side in slurmctld baton; do
    measure_large_side "$side" $((quick ? 500 : 10000)) $((quick ? 5000 : 100000))
  done
}

# measure_large_side SIDE NODES JOBS
measure_large_side() {
  local side=$1 nodes=$2 jobs=$3 name dir empty bound=$((quick ? 10 : 60))
  name=$(cluster_of "$side")
  dir=$(cluster dir "$name")
  progress "large: $nodes nodes for $side"
  describe_nodes "$nodes" 4 4000 Gres=gpu:2
  # Without defer, slurmctld looks through its whole queue for each submission.
  cluster create "$name" "${node_options[@]}" --owner $$ --set GresTypes=gpu --set DefMemPerCPU=100 --set MaxJobCount=500000 \
    --set SlurmctldDebug=info --set MessageTimeout=60 --set SchedulerParameters=defer
  start_side "$side"
  start_nodes "$name" ctl:6817 "$nodes" 4 4000 --gpus 2 --runs "$dir/log/runs"
  cluster client "$name" 22.05 root scontrol update PartitionName=main State=DOWN
  empty=$(memory_kib "$side")
  progress "large: $jobs jobs for $side"
  load "$side" submit --clients 64 --jobs "$jobs" --tasks 1-16 --limit 30-600 --sleep 100000 --gpu-every 5 >/dev/null
  at_rest "$side"
  figure "KiB of memory for a waiting job" "$(jq -n "($(memory_kib "$side") - $empty) / $jobs")"
  progress "large: questions to $side"
  ask_large squeue 5
  ask_large sinfo 50
  progress "large: $side after a maintenance"
  open_partition
  progress "large: $side cancels the queue"
  cancel_queue
  stop_nodes "$name"
  cluster destroy "$name"
}

# figure WHAT VALUE: null for what was not reached within the bound.
figure() {
  record -n --arg side "$side" --arg what "$1" --argjson value "$2" --argjson nodes "$nodes" --argjson jobs "$jobs" \
    '{case: "large", $side, $nodes, $jobs, $what, $value}'
}

# memory_kib SIDE: slurmctld's resident memory; Baton's heap after a collection.
memory_kib() {
  local pid
  pid=$(cat "$dir/run/controller.pid")
  if [ "$1" = slurmctld ]; then
    awk '$1 == "VmRSS:" { print $2 }' "/proc/$pid/status"
  else
    jcmd "$pid" GC.class_histogram | awk '$1 == "Total" { print int($3 / 1024) }'
  fi
}

# ask_large PROGRAM TIMES: as often to warm up, too. CPU time is counted in steps of 10 ms.
ask_large() {
  local result
  run_client "$side" "$1" "$2" >/dev/null
  result=$(with_cpu "$side" run_client "$side" "$1" "$2")
  figure "$1, ms" "$(jq .p50Ms <<<"$result")"
  figure "$1, CPU ms of the controller" "$(jq '1000 * .controllerCpuSeconds / .answered' <<<"$result")"
}

# ms_until_busy NODES SINCE: as the nodes tell it.
ms_until_busy() {
  awk -v nodes="$1" -v since="$2" '$1 == "start" && $5 >= nodes { ms = $4 - since; exit } END { print ms == "" ? "null" : ms }' "$dir/log/runs"
}

open_partition() {
  local opened deadline=$((SECONDS + bound))
  opened=$(cluster client "$name" 22.05 root sh -c 'date +%s%3N; scontrol update PartitionName=main State=UP')
  while [ $SECONDS -lt $deadline ] && [ "$(ms_until_busy "$nodes" "$opened")" = null ]; do sleep 1; done
  figure "partition up: ms to the first script" "$(ms_until_busy 1 "$opened")"
  figure "partition up: ms until all nodes are busy" "$(ms_until_busy "$nodes" "$opened")"
}

# scancel 22.05 sends a request for each job. Another user submits meanwhile.
cancel_queue() {
  local before from seconds other
  before=$(jobs_of "$side")
  load "$side" submit --hold --retry --user 2002 --every 100 --ids "$dir/log/other" --stop "$dir/run/cancelled" >"$dir/log/other.json" &
  other=$!
  within 60 test -s "$dir/log/other"
  from=$EPOCHREALTIME
  cluster client "$name" 22.05 alice timeout "$bound" scancel -u alice -t PENDING || [ $? = 124 ]
  seconds=$(jq -n "$EPOCHREALTIME - $from")
  touch "$dir/run/cancelled"
  wait "$other"
  figure "scancel -u: ms for a job" "$(jq "1000 * $seconds / ($before + .answered - $(jobs_of "$side"))" "$dir/log/other.json")"
  figure "scancel -u: longest submission meanwhile, ms" "$(jq .maxMs "$dir/log/other.json")"
}
