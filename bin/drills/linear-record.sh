# shellcheck shell=bash
# Sourced by `linear`: records histories of a cluster whose controllers fail. It uses the caller's
# here, top, scratch, check, and the settings histories, operations, controllers, seed, into, calm.
# shellcheck disable=SC2154

name=dr-linear$$
at_once=3 # histories
. "$bin/lib/controllers.sh"
. "$bin/drills/faults.sh"
harms=(kill kill kill kill stop stop "${passing_harms[@]}" "${deadly_harms[@]}")

# begin_recording: the cluster, with all its controllers and nodes.
begin_recording() {
  "$bin/lib/packages" build cluster
  "$bin/lib/class-archive"
  create_cluster --nodes 4 --cpus 64 --memory 64000 --set DefMemPerCPU=10 --set KillWait=2 \
    --set UnkillableStepTimeout=1800 --set MinJobAge=100000 --set MaxJobCount=100000 \
    --set SlurmctldDebug=info
  install -d -o 2001 -g 2001 "$home"/{begun,ended,out}
  prepare_disks
  start_all_controllers
  await_all_serving
  for node in n1 n2 n3 n4; do cluster start "$name" "$node" 22.05; done
  cluster await "$name" 90
}

# One fault of a process or a disk, for up to three seconds, and what heals it; half of them are kills.
one_fault() {
  local which=$((RANDOM % controllers + 1)) what=${harms[RANDOM % ${#harms[@]}]}
  alive "$(daemon_of "$which")" || { tend; return 0; }
  harm "$which" "$what"
  sleep "$((RANDOM % 3)).$((RANDOM % 9 + 1))"
  heal "$which" "$what"
  tend
  await_any_serving
  told[$what]=$((${told[$what]:-0} + 1))
}

# record_some FIRST LAST: those histories at once, under the same faults; their jobs are apart.
record_some() {
  local number loader status=0 loaders=()
  for ((number = $1; number <= $2; number++)); do
    cluster exec "$name" "$bin/lib/load" history --controller "$(controller_addresses)" \
      --munge-socket "$dir/munge/socket" --history "$into/$number.jsonl" --work-dir "$home" --name "h$number" \
      --clients 8 --jobs "$operations" --every 20 --patience 3 --seed $((seed + number)) \
      >"$dir/log/load$number.out" 2>&1 </dev/null &
    loaders+=($!)
  done
  while any_alive "${loaders[@]}"; do
    sleep "$((RANDOM % 2 + 1)).$((RANDOM % 10))"
    if [ -z "$calm" ] && any_alive "${loaders[@]}"; then one_fault; fi
  done
  for loader in "${loaders[@]}"; do wait "$loader" || status=$?; done
  [ $status = 0 ] || { tail "$dir/log"/load*.out >&2; die "the clients of histories $1 to $2 failed"; }
}

any_alive() {
  local pid
  for pid in "$@"; do if kill -0 "$pid" 2>/dev/null; then return 0; fi; done
  return 1
}

record_histories() {
  local number last one status=0 began=$SECONDS node
  declare -gA told=()
  started=0
  into=${into:-$scratch/histories}
  mkdir -p "$into"
  into=$(cd "$into" && pwd)
  RANDOM=$((seed % 32768))
  echo "$histories histories of $operations operations, controllers: $controllers, --seed $seed"
  trap 'end_cluster; rm -rf "$scratch"' EXIT
  trap 'exit 130' INT TERM
  begin_recording
  for ((number = 1; number <= histories; number = last + 1)); do
    last=$((number + at_once - 1))
    [ $last -le "$histories" ] || last=$histories
    record_some "$number" "$last"
    for ((one = number; one <= last; one++)); do
      check "$into/$one.jsonl" || status=$?
      [ $status = 0 ] || [ $status = 3 ] || exit $status
    done
  done
  echo "$histories histories in $((SECONDS - began)) s, under these faults:$(for one in "${!told[@]}"; do printf ' %s %s' "${told[$one]}" "$one"; done)"
  [ $status = 0 ] || { keep_cluster; cp "$into"/*.jsonl "$dir/log/"; echo "kept: $dir"; }
  return $status
}
