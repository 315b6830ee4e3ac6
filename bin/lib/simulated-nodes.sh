# shellcheck shell=bash
# Sourced by drills and benchmarks: a test cluster whose nodes are played by one process. It uses the caller's
# here and cluster().
# shellcheck disable=SC2154

# describe_nodes COUNT CPUS MEMORY [SETTINGS]: sets node_options, for `cluster create`. A row of 250 addresses shares a line.
describe_nodes() {
  local first last row=0
  node_options=(--nodes 0)
  for ((first = 1; first <= $1; first += 250)); do
    last=$((first + 249 < $1 ? first + 249 : $1))
    node_options+=(--set "NodeName=n[$first-$last] NodeAddr=10.78.$row.[1-$((last - first + 1))] Port=6818 Sockets=1 CoresPerSocket=$2 ThreadsPerCore=1 RealMemory=$3 ${4:+$4 }State=UNKNOWN")
    row=$((row + 1))
  done
}

# route_to_nodes NAME: all their addresses are the machine's own inside the cluster, without being given to an interface each.
route_to_nodes() {
  local namespace
  ip -n "$1" route add local 10.78.0.0/16 dev lo
  for namespace in /run/netns/"$1".ctl*; do
    [ ! -e "$namespace" ] || ip -n "${namespace##*/}" route add 10.78.0.0/16 via 10.77.0.99
  done
}

# start_nodes NAME CONTROLLERS COUNT CPUS MEMORY [OPTION...]: until stop_nodes; returns when all have registered.
# They would be other machines: what they do must not keep a client waiting for a processor. Linux divides that among sessions first,
# so it is their session that steps back. Only a little: at nice 10, three busy controllers starve them until launches time out.
start_nodes() {
  local name=$1 dir round
  dir=$(cluster dir "$name")
  route_to_nodes "$name"
  # shellcheck disable=SC2016  # expanded by the inner shell
  cluster exec "$name" setsid sh -c '{ echo 2 >/proc/self/autogroup; } 2>/dev/null; echo $$ >"$0"; exec nice -n 2 "$@"' \
    "$dir/log/nodes.pid" "$bin/lib/nodes" --controller "$2" --nodes "$3" --cpus "$4" --memory "$5" "${@:6}" \
    --munge-socket "$dir/munge/socket" --stop "$dir/run/stop-nodes" \
    >"$dir/log/nodes.json" 2>"$dir/log/nodes.out" </dev/null &
  nodes_process=$!
  for ((round = 0; round < 1800; round++)); do
    ! grep -qs '^all .* nodes have registered' "$dir/log/nodes.out" || return 0
    kill -0 "$nodes_process" 2>/dev/null || break
    sleep 0.2
  done
  tail -n 5 "$dir/log/nodes.out" >&2
  die "not all nodes have registered (logs: $dir/log)"
}

# stop_nodes NAME: what they have seen is then in log/nodes.json.
stop_nodes() {
  touch "$(cluster dir "$1")/run/stop-nodes"
  wait "$nodes_process"
}
