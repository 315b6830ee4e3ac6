# shellcheck shell=bash
# Sourced by bin/bench: how long a plan takes that considers the whole queue while every node is busy. It uses the
# caller's top, quick, record and progress, and what benchmarks/sides.sh and simulated-nodes.sh define.
# shellcheck disable=SC2154

# PlanBench draws the same jobs: some that fill ten nodes of four cores each, then those that wait.
filling=(--tasks 40 --limit 60-2060 --sleep 1000000)
waiting=(--tasks 1-16 --limit 10-3010 --sleep 1000000)

measure_plan() {
  local nodes jobs parameters baton slurmctld bound=300 sizes=(1000/1000 1000/10000 10000/1000 10000/10000)
  [ "$quick" = 0 ] || bound=60 sizes=(200/1000 1000/1000)
  for size in "${sizes[@]}"; do
    nodes=${size%/*} jobs=${size#*/}
    parameters=bf_max_job_test=$jobs,bf_window=4320
    progress "plan: Baton, $nodes nodes, $jobs jobs"
    baton=$(java_options=(-Xmx4g -XX:+UseSerialGC) &&
      run_test_class controller baton.controller.apply.PlanBench "$nodes" "$jobs" "$parameters" "$bound" 2>>"$results.log" | tail -n 1)
    progress "plan: slurmctld, $nodes nodes, $jobs jobs"
    slurmctld=$(plan_of_slurmctld "$nodes" "$jobs" "$parameters" "$bound")
    jq -nc --argjson nodes "$nodes" --argjson jobs "$jobs" --argjson baton "$baton" --argjson slurmctld "$slurmctld" \
      '{case: "plan", $nodes, $jobs, $baton, $slurmctld}' | record .
  done
}

# plan_of_slurmctld NODES JOBS PARAMETERS BOUND: JSON as PlanBench's: the processor time that the thread of its backfill took for a
# cycle that tried all jobs, or so far for one that has taken BOUND seconds of it.
plan_of_slurmctld() {
  local name
  name=$(cluster_of slurmctld)
  describe_nodes "$1" 4 1000
  cluster create "$name" "${node_options[@]}" --owner $$ --set DefMemPerCPU=100 --set MaxJobCount=500000 --set SlurmctldDebug=info \
    --set "SchedulerParameters=$3,bf_continue,bf_interval=5,bf_max_time=3600" >&2
  start_side slurmctld >&2
  start_nodes "$name" ctl:6817 "$1" 4 1000
  load slurmctld submit --clients 8 --jobs $(($1 / 10)) "${filling[@]}" >/dev/null
  await_running $(($1 / 10))
  load slurmctld submit --clients 8 --jobs "$2" "${waiting[@]}" >/dev/null
  await_cycle "$2" "$4"
  stop_nodes "$name"
  cluster destroy "$name" >&2
}

await_running() {
  local deadline=$((SECONDS + 300))
  until [ "$(cluster client "$name" 22.05 root squeue -h -t R -o %i | wc -l)" = "$1" ]; do
    [ $SECONDS -lt $deadline ] || die "slurmctld did not fill its nodes"
    sleep 1
  done
}

# await_cycle JOBS BOUND: prints what plan_of_slurmctld does. Between two cycles are five seconds, in which sdiag tells how many
# jobs the last one tried; it counts those that are under way, too.
await_cycle() {
  local thread cycles depth seen='' before now
  thread=$(dirname "$(grep -l '^bckfl' /proc/"$(cat "$(cluster dir "$name")/run/controller.pid")"/task/*/comm)")
  before=$(ticks_of "$thread")
  while [ $(($(ticks_of "$thread") - before)) -lt $(($2 * 100)) ]; do
    sleep 1
    read -r cycles depth < <(cluster client "$name" 22.05 root sdiag | awk '
      /^Backfilling stats/ { on = 1 }
      on && /Total cycles:/ { cycles = $3 }
      on && /Last depth cycle:/ { depth = $4 }
      END { print cycles + 0, depth + 0 }')
    [ "$cycles" != "$seen" ] || continue
    now=$(ticks_of "$thread")
    # the first may have begun before all were submitted; a few jobs may have started in holes, and wait no more
    if [ -n "$seen" ] && [ "$depth" -ge $(($1 * 9 / 10)) ]; then
      echo "{\"complete\": true, \"planMs\": $(((now - before) * 10))}"
      return
    fi
    seen=$cycles before=$now
  done
  echo "{\"complete\": false, \"planMs\": $((($(ticks_of "$thread") - before) * 10))}"
}

# ticks_of DIRECTORY: hundredths of a second that the thread has used.
ticks_of() { sed 's/.*) //' "$1/stat" | awk '{ print $12 + $13 }'; }
