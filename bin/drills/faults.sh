# shellcheck shell=bash
# Sourced by drills, after controllers.sh: what can go wrong with one controller for a while, its process or its disk. Each harm is undone by
# heal, and what has ended is started again by tend.
# shellcheck disable=SC2154,SC2034

. "$bin/drills/bad-disk.sh"
. "$bin/lib/cluster-processes.sh"

# Those after which a controller goes on as if nothing had been, and those after which its process may have to be started again.
passing_harms=(stop stall-log stall-term stall-snapshots stall-all slow-log slow-term slow-snapshots slow-all)
deadly_harms=(kill kill full write-log sync-log write-term write-snapshots files)
served=() # controllers that have said since their start that they serve

pid_of() { cat "$dir/run/$(daemon_of "$1").pid"; }

# limit_files INDEX LIMIT: how many files its process may open from now on; as its own user, which needs no capability.
limit_files() {
  local pid
  pid=$(pid_of "$1")
  setpriv --reuid "$(stat -c %u "/proc/$pid")" --regid "$(stat -c %g "/proc/$pid")" --clear-groups prlimit --pid "$pid" "--nofile=$2:"
}

# harm INDEX WHAT: stall, slow, write and sync name the part of the disk too.
harm() {
  local part=${2#*-}
  case $2 in
    kill)
      kill -KILL "$(pid_of "$1")"
      while alive "$(daemon_of "$1")"; do sleep 0.05; done
      ;;
    stop) signal_controller STOP "$1" ;;
    stall-*) stall_disk "$1" "$part" ;;
    slow-*) slow_disk "$1" "$part" $((RANDOM % 1500 + 50)) ;;
    full) fill_disk "$1" ;;
    write-*) fail_disk "$1" "$part" write ;;
    sync-*) fail_disk "$1" "$part" sync ;;
    # no file and no connection can be opened any more
    files) limit_files "$1" 10 ;;
    *) die "no such harm: $2" ;;
  esac
}

# heal INDEX WHAT: it may have killed the controller.
heal() {
  case $2 in
    kill) ;;
    stop) signal_controller CONT "$1" 2>/dev/null || true ;;
    # the JVM took as many as it may
    files) limit_files "$1" "$(prlimit --nofile --output HARD --noheadings)" 2>/dev/null || true ;;
    *) heal_disk "$1" ;;
  esac
}

# tend: starts each controller that has ended, as systemd does; started counts them.
tend() {
  local i
  for ((i = 1; i <= controllers; i++)); do
    if ! alive "$(daemon_of "$i")"; then
      served[i]=
      start_controller "$i"
      started=$((started + 1))
    fi
  done
}

# count_serving: sets able to how many controllers run and serve.
count_serving() {
  local i
  able=0
  for ((i = 1; i <= controllers; i++)); do
    if [ -z "${served[i]:-}" ] && serving "$i"; then served[i]=yes; fi
    if [ -n "${served[i]:-}" ] && alive "$(daemon_of "$i")"; then able=$((able + 1)); fi
  done
}

# await_majority: until so many serve that they can go on.
await_majority() {
  local deadline=$((SECONDS + serve_seconds))
  count_serving
  while [ $((able * 2)) -le "$controllers" ]; do
    [ $SECONDS -lt $deadline ] || { keep_cluster; die "only $able controllers serve after $serve_seconds s (logs: $dir/log)"; }
    sleep 0.2
    tend
    count_serving
  done
}

# turn_lead: the lead changes, as who has it is stopped for longer than an election takes.
turn_lead() {
  local i
  for ((i = 1; i <= controllers; i++)); do
    if leads "$i"; then
      signal_controller STOP "$i"
      sleep "1.$((RANDOM % 10))"
      signal_controller CONT "$i"
      return 0
    fi
  done
}
