# shellcheck shell=bash
# Sourced by bin/bench: what watchers of /events and loops of squeue cost the start rate. It uses the caller's quick, record and
# progress, and what sides.sh and simulated-nodes.sh define. WATCH_JOBS, WATCH_ROUNDS and WATCH_WARM_UP change its size.
# shellcheck disable=SC2154,SC2016  # the caller's; jq's variables

measure_watch() {
  local side name round beside jobs=${WATCH_JOBS:-$((quick ? 2000 : 6000))}
  "$bin/lib/packages" watch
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
  start_queue baton "${WATCH_WARM_UP:-$((quick ? 4000 : 15000))}" nothing >/dev/null
  start_queue baton "$jobs" both >/dev/null
  for round in $(seq "${WATCH_ROUNDS:-$((quick ? 2 : 5))}"); do
    # In turn forwards and backwards, because Baton still gets faster.
    for beside in $([ $((round % 2)) = 1 ] && echo nothing watchers squeue both || echo both squeue watchers nothing); do
      record_queue baton "$jobs" "$beside"
    done
    if [ "$round" = 1 ] || [ "$quick" = 0 ]; then
      record_queue slurmctld "$jobs" nothing
      record_queue slurmctld "$jobs" squeue
    fi
  done
  tear_down
}

record_queue() {
  progress "watch: $1 beside $3"
  start_queue "$@" | record --arg side "$1" --arg beside "$3" '{case: "watch", $side, $beside} + .'
}

# Watchers and pollers would be on other machines. Like the nodes, they step back a little when processors are short.
step_back='{ echo 2 >/proc/self/autogroup; } 2>/dev/null; exec nice -n 2 "$@"'

# start_queue SIDE JOBS nothing|watchers|squeue|both: fills a closed partition with empty jobs and opens it.
# JSON for the time from then until the last job has run.
start_queue() {
  local name dir ended from seconds polls=0 helpers=() deadline=$((SECONDS + 900))
  name=$(cluster_of "$1")
  dir=$(cluster dir "$name")
  rm -f "$dir"/run/{ids,watching,enough,polled}
  echo '{}' >"$dir/run/watched"
  set_partitions "$name" DOWN
  ended=$(($(grep -c '^end' "$dir/log/runs" || true) + $(load "$1" submit --clients 16 --jobs "$2" --ids "$dir/run/ids" | jq .answered)))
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
  : >"$dir/run/polled"
  from=$EPOCHREALTIME
  set_partitions "$name" UP
  until [ "$(grep -c '^end' "$dir/log/runs")" -ge "$ended" ]; do
    [ $SECONDS -lt $deadline ] || die "jobs do not end with $1"
    sleep 0.05
  done
  seconds=$(jq -n "$EPOCHREALTIME - $from")
  polls=$(wc -l <"$dir/run/polled")
  touch "$dir/run/enough"
  [ ${#helpers[@]} = 0 ] || wait "${helpers[@]}"
  jq -ce ". + {jobs: $2, perSecond: ($2 / $seconds), squeuesPerSecond: ($polls / $seconds)}" "$dir/run/watched"
}

set_partitions() {
  cluster client "$1" 22.05 root sh -c 'for name in $(sinfo -h -o %R); do scontrol update PartitionName="$name" State="$1"; done' sh "$2"
}

watch_rows() {
  printf '\nQueued jobs started and ended a second, beside 500 watchers of /events and 64 loops of squeue every two seconds\n'
  rows "$1" "$2"'.watch as $all | (["", "beside", "jobs a second", "loss, %", "squeue a second", "events", "final states missed"],
    (.watch[] | .side as $side | ($all[] | select(.side == $side and .beside == "nothing") | .perSecond) as $alone
      | [.side, .beside, (.perSecond | n(0)), (100 - 100 * .perSecond / $alone | n(0)), (.squeuesPerSecond | n(0)),
         (.events | n(0)), (.missed | n(0))])) | @tsv'
}
