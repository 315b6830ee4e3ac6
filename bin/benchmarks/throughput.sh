# shellcheck shell=bash
# Sourced by bin/bench: empty jobs from submission to end, on simulated nodes. It uses the caller's quick, rounds, record and
# progress, and what bench-sides.sh and simulated-nodes.sh define.
# shellcheck disable=SC2154,SC2016  # the caller's; jq's variables

measure_throughput() {
  local side name round jobs=$((quick ? 1000 : 6000))
  describe_nodes 64 16 16000
  for side in slurmctld baton; do
    progress "throughput: warming $side up"
    name=$(cluster_of "$side")
    cluster create "$name" "${node_options[@]}" --owner $$ --set DefMemPerCPU=100 --set MaxJobCount=500000 \
      --set MinJobAge=10 --set SlurmctldDebug=info
    start_side "$side"
    start_nodes "$name" ctl:6817 64 16 16000 --runs "$(cluster dir "$name")/log/runs"
    # Baton's code is compiled in the first 15,000 jobs.
    [ "$side" = slurmctld ] || run_empty_jobs "$side" $((quick ? 4000 : 15000)) >/dev/null
    at_rest "$side"
    run_empty_jobs "$side" "$jobs" >/dev/null
  done
  for round in $(seq "$rounds"); do
    for side in $(in_turn "$round"); do
      progress "throughput: round $round of $rounds, $side"
      at_rest slurmctld baton
      with_cpu "$side" run_empty_jobs "$side" "$jobs" | record --arg side "$side" '{case: "throughput", $side, clients: 16} + .'
    done
  done
  for side in slurmctld baton; do
    progress "throughput: beside loops of squeue, $side"
    at_rest slurmctld
    run_polled "$side" $((jobs / 2)) | record --arg side "$side" '{case: "polled", $side} + .'
  done
  tear_down
}

# run_polled SIDE JOBS: as run_empty_jobs, beside 64 users who run squeue every two seconds, as watch does.
run_polled() {
  local name home result polling from=$EPOCHREALTIME
  name=$(cluster_of "$1")
  home=$(cluster dir "$name")/home/bob
  cluster client "$name" 22.05 bob bash -c 'for _ in {1..64}; do
    until [ -e enough ]; do squeue >/dev/null && echo >>polled; sleep 2; done &
    sleep 0.03
  done; wait' >/dev/null &
  polling=$!
  result=$(run_empty_jobs "$1" "$2")
  jq -c ".squeuesPerSecond = $(wc -l <"$home/polled") / ($EPOCHREALTIME - $from)" <<<"$result"
  touch "$home/enough"
  wait "$polling"
}

# run_empty_jobs SIDE JOBS: JSON like the load client's, for the time until the last job has left the queue.
run_empty_jobs() {
  local runs ended submitted from deadline=$((SECONDS + 900))
  runs=$(cluster dir "$(cluster_of "$1")")/log/runs
  ended=$(grep -c '^end' "$runs" || true)
  submitted=$(load "$1" submit --clients 16 --jobs "$2")
  from=$EPOCHREALTIME
  ended=$((ended + $(jq .answered <<<"$submitted")))
  # The nodes are asked first: squeue would cost the controller time.
  until [ "$(grep -c '^end' "$runs")" -ge "$ended" ] && [ "$(jobs_of "$1")" = 0 ]; do
    [ $SECONDS -lt $deadline ] || die "jobs do not end with $1"
    sleep 0.1
  done
  jq -c --argjson from "$from" --argjson to "$EPOCHREALTIME" \
    '.seconds += $to - $from | .perSecond = .answered / .seconds' <<<"$submitted"
}
