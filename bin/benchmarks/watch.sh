# shellcheck shell=bash
# Sourced by bin/bench: what watchers of /events and loops of squeue cost the start rate. It uses the caller's quick, record and
# progress, and what sides.sh and simulated-nodes.sh define. WATCH_JOBS, WATCH_ROUNDS and WATCH_WARM_UP change its size.
# WATCH_BESIDE chooses among watchers, squeue and both. WATCH_CPUS=shared lets the clients use the controller's processors.
# shellcheck disable=SC2154,SC2016  # the caller's; jq's variables

measure_watch() {
  local side name round beside jobs=${WATCH_JOBS:-$((quick ? 3000 : 6000))}
  local cases="nothing ${WATCH_BESIDE:-watchers squeue both}" all_cpus cluster_cpus client_cpus
  "$bin/lib/packages" watch
  divide_cpus
  describe_nodes 64 16 16000
  for side in slurmctld baton; do
    progress "watch: starting $side"
    name=$(cluster_of "$side")
    cluster create "$name" "${node_options[@]}" --owner $$ --set DefMemPerCPU=100 --set MaxJobCount=500000 \
      --set MinJobAge=10 --set SlurmctldDebug=info
    start_side "$side" --http 127.0.0.1:8080
    start_nodes "$name" ctl:6817 64 16 16000 --runs "$(cluster dir "$name")/log/runs"
  done
  progress "watch: warming Baton up"
  cluster_cpus=$all_cpus start_queue baton "${WATCH_WARM_UP:-$((quick ? 4000 : 15000))}" nothing >/dev/null
  cluster_cpus=$all_cpus start_queue baton "$jobs" both >/dev/null
  for round in $(seq "${WATCH_ROUNDS:-$((quick ? 2 : 5))}"); do
    # In turn forwards and backwards, because Baton still gets faster.
    for beside in $(tr ' ' '\n' <<<"$cases" | if [ $((round % 2)) = 1 ]; then cat; else tac; fi); do
      record_queue baton "$jobs" "$beside"
    done
    if [ "$round" = 1 ] || [ "$quick" = 0 ]; then
      record_queue slurmctld "$jobs" nothing
      record_queue slurmctld "$jobs" squeue
    fi
  done
  tear_down
}

# At a site, watchers and pollers run on login nodes. Here they get one half of the processors, and the cluster the other.
divide_cpus() {
  local cpus half
  read -ra cpus < <(python3 -c 'import os; print(*sorted(os.sched_getaffinity(0)))')
  half=$(((${#cpus[@]} + 1) / 2))
  local IFS=,
  all_cpus=${cpus[*]}
  case ${WATCH_CPUS:-split} in
    split) cluster_cpus=${cpus[*]:0:half} client_cpus=${cpus[*]:half} ;;
    shared) cluster_cpus=$all_cpus client_cpus=$all_cpus ;;
    *) die -2 "WATCH_CPUS must be split or shared" ;;
  esac
  [ -n "$client_cpus" ] || die "one processor cannot be split: set WATCH_CPUS=shared"
}

# pin_cluster NAME CPUS: all threads of its controller, munged and nodes. `taskset -a` gives up when a thread ends meanwhile, as
# slurmctld's do all the time. The second pass finds the threads that began during the first.
pin_cluster() {
  # shellcheck disable=SC2046  # several ids
  python3 - "$2" $(cat "$(cluster dir "$1")/run/controller.pid") $(ip netns pids "$1") <<'PYTHON'
import contextlib, glob, os, sys
for pid in sys.argv[2:] * 2:
    for task in glob.glob(f"/proc/{pid}/task/*"):
        with contextlib.suppress(ProcessLookupError):
            os.sched_setaffinity(int(os.path.basename(task)), map(int, sys.argv[1].split(",")))
PYTHON
}

record_queue() {
  progress "watch: $1 beside $3"
  start_queue "$@" | record --arg side "$1" --arg beside "$3" '{case: "watch", $side, $beside} + .'
}

# Where watchers and pollers share processors with the controller, they step back a little, like the nodes.
step_back='{ echo 2 >/proc/self/autogroup; } 2>/dev/null; exec nice -n 2 "$@"'

# start_queue SIDE JOBS nothing|watchers|squeue|both: fills a closed partition with empty jobs and opens it.
# JSON for the time from then until the last job has run.
start_queue() {
  local name dir ended drained shell=$BASHPID helpers=()
  name=$(cluster_of "$1")
  dir=$(cluster dir "$name")
  rm -f "$dir"/run/{ids,watching,enough,polled}
  echo '{}' >"$dir/run/watched"
  set_partitions "$name" DOWN
  ended=$(($(grep -c '^end' "$dir/log/runs" || true) + $(load "$1" submit --clients 16 --jobs "$2" --ids "$dir/run/ids" | jq .answered)))
  at_rest "$1"
  pin_cluster "$name" "$cluster_cpus"
  taskset -cp "$client_cpus" "$shell" >/dev/null
  if [ "$3" = watchers ] || [ "$3" = both ]; then
    cluster exec "$name" setsid -w sh -c "$step_back" sh "$bin/benchmarks/watchers.py" 8080 500 "$dir/run/ids" "$dir/run/watching" \
      >"$dir/run/watched" &
    helpers+=($!)
    until [ -e "$dir/run/watching" ]; do
      kill -0 "${helpers[0]}" 2>/dev/null || die "the watchers did not connect"
      sleep 0.1
    done
  fi
  if [ "$3" = squeue ] || [ "$3" = both ]; then
    cluster client "$name" 22.05 root setsid -w sh -c "$step_back" sh bash -c 'for _ in {1..64}; do
      until [ -e "$1/enough" ]; do squeue >/dev/null && echo >>"$1/polled"; sleep 2; done &
      sleep 0.03
    done; wait' poll "$dir/run" >/dev/null &
    helpers+=($!)
    sleep 2
  fi
  drained=$(with_cpu "$1" drain_queue "$name" "$ended")
  touch "$dir/run/enough"
  [ ${#helpers[@]} = 0 ] || wait "${helpers[@]}"
  taskset -cp "$all_cpus" "$shell" >/dev/null
  pin_cluster "$name" "$all_cpus"
  jq -ce --argjson jobs "$2" --argjson drained "$drained" '. + ($drained | {$jobs, seconds, perSecond: ($jobs / .seconds),
    squeuesPerSecond: (.polls / .seconds), controllerCpuMs: (1000 * .controllerCpuSeconds / $jobs),
    nodesCpuMs: (1000 * .nodesCpuSeconds / $jobs), nodesShare: (.nodesCpuSeconds / .seconds)})' "$dir/run/watched"
}

# drain_queue NAME ENDS: opens the partitions, and waits until the nodes have ended that many jobs in all.
drain_queue() {
  local dir from cpu deadline=$((SECONDS + 900))
  dir=$(cluster dir "$1")
  : >"$dir/run/polled"
  cpu=$(ticks "$dir/log/nodes.pid") from=$EPOCHREALTIME
  set_partitions "$1" UP
  until [ "$(grep -c '^end' "$dir/log/runs")" -ge "$2" ]; do
    [ $SECONDS -lt $deadline ] || die "jobs do not end in cluster $1"
    sleep 0.05
  done
  jq -nc "{seconds: ($EPOCHREALTIME - $from), polls: $(wc -l <"$dir/run/polled"),
    nodesCpuSeconds: ($(($(ticks "$dir/log/nodes.pid") - cpu)) / 100)}"
}

set_partitions() {
  cluster client "$1" 22.05 root sh -c 'for name in $(sinfo -h -o %R); do scontrol update PartitionName="$name" State="$1"; done' sh "$2"
}

watch_rows() {
  printf '\nQueued jobs started and ended a second, beside 500 watchers of /events and 64 loops of squeue every two seconds\n'
  printf 'Processors of clients and cluster: %s. The loops ask at most 32 times a second.\n' "${WATCH_CPUS:-split}"
  printf 'The nodes do the same work for each job, so their CPU time shows the speed of the machine. The corrected loss allows for it.\n'
  rows "$1" "$2"'.watch as $all | (["", "beside", "jobs a second", "loss, %", "corrected, %", "CPU ms a job", "of the nodes",
      "squeue a second", "events", "final states missed"],
    (.watch[] | .side as $side | ($all[] | select(.side == $side and .beside == "nothing")) as $alone
      | [.side, .beside, (.perSecond | n(0)), (100 - 100 * .perSecond / $alone.perSecond | n(0)),
         (100 - 100 * .nodesShare / $alone.nodesShare | n(0)), (.controllerCpuMs | n(2)), (.nodesCpuMs | n(2)),
         (.squeuesPerSecond | n(0)), (.events | n(0)), (.missed | n(0))])) | @tsv'
}
