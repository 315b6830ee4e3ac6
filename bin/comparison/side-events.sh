# shellcheck shell=bash
# Sourced by `side`: the events of a session. It uses the caller's name, dir, release and controller.
# shellcheck disable=SC2154

event() {
  local arguments
  read -ra arguments <<<"$1"
  declare -F "event_${arguments[0]}" >/dev/null || die -2 "unknown event '$1'"
  "event_${arguments[0]}" "${arguments[@]:1}"
}

event_wait() { sleep "$1"; }

# Only the player of random sessions treats this differently: it then compares no job states after changes.
event_expire() { sleep "$1"; }

# require_daemon DAEMON: an event that replaces a daemon must not hide that it has crashed or hangs.
require_daemon() {
  running_unpaused "$(<"$dir/run/$1.pid")" || die "$1 had stopped before the event, on the side of ${controller##*/}"
}

# require_node NODE: given the name "controller", start_node would start slurmctld in Baton's place.
require_node() {
  [[ $1 = n[0-9]* && -e $dir/run/$1.pid ]] || die -2 "the cluster has no node '$1'"
  require_daemon "$1"
}

# `cluster stop` would kill a Baton that hangs in its shutdown, and say nothing.
stop_baton() {
  local pid
  pid=$(<"$dir/run/controller.pid")
  kill "$pid"
  within 60 has_exited "$pid" || die "${controller##*/} does not shut down: $(tail -n 3 "$dir/log/controller.out")"
}

event_restart() {
  require_controller
  if [ "$1" = controller ]; then require_daemon controller; else require_node "$1"; fi
  [[ $1 != controller || $controller = slurmctld ]] || stop_baton
  cluster stop "$name" "$1"
  if [ "$1" = controller ]; then
    start_controller -R # Baton always keeps changed partitions (differences.md).
    await_nodes
  else
    start_node "$@"
  fi
}

# event_join NODE KEY=VALUE...: starts or restarts the slurmd of a dynamic node.
event_join() {
  if [ -e "$dir/run/$1.pid" ]; then
    require_node "$1"
    cluster stop "$name" "$1"
  fi
  start_node "$1" -Z --conf "${*:2}"
}

event_kill() {
  require_node "$1"
  cluster kill "$name" "$1"
  start_node "$1"
}

event_reboot() {
  event_silence "$1" crash
  # slurmctld keeps a missing job that the node reported in the last 20 seconds. Real reboots take longer.
  sleep 22
  event_revive "$1"
}

# event_silence NODE stop|kill|freeze|crash. A frozen node may still be killed, and any silent one may crash.
event_silence() {
  [[ ${2:-} =~ ^(stop|kill|freeze|crash)$ ]] || die -2 "usage: event silence NODE stop|kill|freeze|crash"
  case $(silence_of "$1")/$2 in
    /*) require_node "$1" ;;
    freeze/kill | */crash) ;;
    *) die -2 "$1 is already silent" ;;
  esac
  echo "$2" >"$dir/run/$1.silent"
  case $2 in
    stop | kill) cluster "$2" "$name" "$1" ;;
    freeze) kill -STOP "$(<"$dir/run/$1.pid")" ;;
    crash) crash_node "$1" ;;
  esac
}

silence_of() { [ ! -e "$dir/run/$1.silent" ] || cat "$dir/run/$1.silent"; }

# Nodes share one network namespace unless they live apart, so a node's processes are known by their host name.
crash_node() {
  local pid pids=() namespace=$name
  [ ! -e "/run/netns/$name.$1" ] || namespace=$name.$1
  for pid in $(ip netns pids "$namespace"); do
    [ "$(nsenter --target "$pid" --uts hostname 2>/dev/null)" != "$1" ] || pids+=("$pid")
  done
  kill -STOP "${pids[@]}" 2>/dev/null || true
  # The youngest first: the kernel wakes a stopped orphan, and srun's child would then report its step.
  ps -o pid= --sort=-start_time,-pid -p "${pids[*]}" 2>/dev/null | xargs -r kill -KILL 2>/dev/null || true
  cluster kill "$name" "$1"
}

event_revive() {
  case $(silence_of "$1") in
    '') die -2 "'$1' is no silent node" ;;
    freeze) kill -CONT "$(<"$dir/run/$1.pid")" ;;
    crash) start_node "$1" -b ;;
    *) start_node "$1" ;;
  esac
  rm "$dir/run/$1.silent"
}

start_node() {
  local before
  before=$(slurmd_start_time "$1")
  cluster start "$name" "$1" "$release" "${@:2}"
  within 10 has_registered_since "$1" "$before" || true
}

slurmd_start_time() { as_root scontrol -a show node "$1" | grep -o 'SlurmdStartTime=\S*' || true; }
has_registered_since() { [ "$(slurmd_start_time "$1")" != "$2" ]; }

# A node that stays unknown is for the session's queries to find.
await_nodes() { within 10 all_nodes_known || true; }
all_nodes_known() { [[ $(as_root scontrol -a -o show node | grep -vE 'POWER(ED|ING)_') != *SlurmdStartTime=None* ]]; }

# event_set LINE: replaces the line of slurm.conf with the same key, or of the same partition.
event_set() {
  local key=${1%%=*}=
  [ "$key" != PartitionName= ] || key="$1 "
  awk -v key="$key" -v line="$*" 'index($0 " ", key) == 1 { $0 = line; found = 1 } 1; END { if (!found) print line }' \
    "$dir/conf/slurm.conf" >"$dir/conf/slurm.conf.new"
  mv "$dir/conf/slurm.conf.new" "$dir/conf/slurm.conf"
  event_reconfigure
}

event_reconfigure() {
  as_root scontrol reconfigure
  # From 23.11 the daemons restart, and slurmd does so after scontrol has returned.
  sleep 1
  await_controller
  await_nodes
}

event_slurmdbd() {
  [[ $* =~ ^(stop|start)$ ]] || die -2 "usage: event slurmdbd stop|start"
  if [ "$1" = stop ]; then
    [ ! -e "$dir/run/slurmdbd.pid" ] || require_daemon slurmdbd
    cluster stop "$name" slurmdbd
  elif [ ! -e "$dir/run/slurmdbd.pid" ]; then
    # As a program, `cluster` becomes slurmdbd and keeps its process id.
    cluster=$bin/lib/cluster start_slurmdbd
    echo "$slurmdbd" >"$dir/run/slurmdbd.pid"
    [ -e "$dir/run/controller.pid" ] || return 0
    within 90 has_sent_records || die "${controller##*/} does not reconnect to slurmdbd"
    # slurmdbd sends no change to an unregistered controller. One that takes longer is for the session's queries to find.
    within 5 has_registered_controller || true
  fi
}

has_registered_controller() { [[ $(as_root sacctmgr show stats) = *DBD_REGISTER_CTLD* ]]; }
has_sent_records() { [[ $(as_root sdiag) = *'DBD Agent queue size: 0'* ]]; }

# event_database read-only|writable|away SECONDS. One that is away returns by itself: until then slurmdbd lets its clients hang.
event_database() {
  [[ $* =~ ^(read-only|writable|away\ [0-9]+)$ ]] || die -2 "usage: event database read-only|writable|away SECONDS"
  within 60 sql 'DO 0' 2>/dev/null || die "the database does not answer"
  # 22.05 records new jobs every five seconds, and loses the end of one that has no record yet.
  [ "$1" = writable ] || [ "$release" != 22.05 ] || sleep 6
  if [ "$1" != away ]; then
    sql "SET GLOBAL read_only = ('$1' = 'read-only')"
    # slurmctld sends a refused record again only every 19 seconds, which is longer than a query waits.
    if [ "$1" = writable ] && [ -e "$dir/run/slurmdbd.pid" ] && [ -e "$dir/run/controller.pid" ]; then
      within 90 has_sent_records || die "${controller##*/} does not send its refused records again"
    fi
    return
  fi
  [ ! -e "$dir/run/slurmdbd.pid" ] || require_daemon slurmdbd
  sql SHUTDOWN
  : >"$dir/mysql.sql"
  # The wait is inside the cluster, so that it ends with it.
  (cluster exec "$name" sleep "$2" && end_database_outage) >/dev/null 2>&1 &
}

# slurmdbd 22.05 exits if a job starts while its database is away. A site would start it again.
end_database_outage() {
  cluster=$bin/lib/cluster run_database
  [ -e "$dir/run/slurmdbd.pid" ] && ! running "$(<"$dir/run/slurmdbd.pid")" || return 0
  rm "$dir/run/slurmdbd.pid"
  event_slurmdbd start
}

sql() { mariadb --no-defaults --socket="$dir/mysql/socket" -e "$1"; }

# event_user NAME missing|back. The files are mounted, so they must keep their inodes.
event_user() {
  local file text mark=''
  [[ ${2:-} =~ ^(missing|back)$ ]] || die -2 "usage: event user NAME missing|back"
  grep -qE "^#?$1:" "$dir"/etc/passwd-* || die -2 "event user: the cluster has no user $1"
  [ "$2" = back ] || mark='#'
  for file in "$dir"/etc/passwd-*; do
    text=$(sed -E "s/^#?$1:/$mark$1:/" "$file")
    echo "$text" >"$file"
  done
}

# A handback and a takeover. Clients must not notice, so nothing happens on slurmctld's side.
event_migrate() {
  [ "$controller" != slurmctld ] || return 0
  local deleted partition
  deleted=$(deleted_partitions)
  migrate handback start controller1-slurmctld "$release"
  await_nodes
  require_slurmctld
  migrate takeover stop controller1-slurmctld
  # slurmctld's start has restored them, but only on this side.
  for partition in $deleted; do as_root scontrol delete "$partition" || true; done
}

# Prints PartitionName=NAME for each partition that slurm.conf has and the controller lacks.
deleted_partitions() {
  local shown partition
  shown=$(as_root scontrol -a -o show partition)
  while read -r partition _; do
    [[ $partition != PartitionName=* || $partition = *=DEFAULT || $shown = *"$partition "* ]] || echo "$partition"
  done <"$dir/conf/slurm.conf"
}

# A takeover also works from a dead slurmctld, which may have crashed on the state that Baton wrote.
require_slurmctld() {
  running_unpaused "$(<"$dir/run/controller1-slurmctld.pid")" ||
    die "slurmctld has stopped after the handback of ${controller##*/}: $(tail -n 3 "$dir/log/controller1-slurmctld.out")"
}

# migrate handback|takeover start|stop ARGUMENT...: baton runs inside the cluster, so it signals when slurmctld must start or stop.
# The request holds slurmctld's options. Without a place for them, a handback refuses to lose partitions from scontrol.
migrate() {
  local request=$dir/run/$2-slurmctld command options
  cluster exec "$name" "$controller" "$1" --slurm-conf "$dir/conf/$release/slurm.conf" --slurm-release "$release" --controller ctl:6900 \
    "--$2" "echo \$SLURMCTLD_OPTIONS >$request.new; mv $request.new $request; while [ -e $request ]; do sleep 0.1; done" \
    "--$([ "$2" = start ] && echo stop || echo start)" false &
  command=$!
  while running $command && [ ! -e "$request" ]; do sleep 0.1; done
  # Its schedulers may first run while the takeover prepares.
  [[ $2 != stop || ! -e $request ]] || require_slurmctld
  if [ -e "$request" ]; then
    read -ra options <"$request"
    cluster "$2" "$name" "${@:3}" "${options[@]}"
  fi
  rm -f "$request"
  wait $command
}
