# shellcheck shell=bash
# Sourced by `side`: the power switches of a site whose SuspendProgram is programs/power-suspend.
# The site's programs only log their calls in out/power/NODE, because they run without privileges on the controller's host.
# shellcheck disable=SC2154,SC2016  # the caller's variables; those of inner shells

has_power_switches() { grep -q '^SuspendProgram=.*/programs/power-suspend$' "$dir/conf/slurm.conf"; }

is_cloud_node() { grep -q "^NodeName=$1 .*State=CLOUD" "$dir/conf/slurm.conf"; }

# add_power_programs NODE-COUNT: before 26.05 a site's program takes no arguments, so its name tells what it does.
add_power_programs() {
  local call node
  for call in suspend resume fail; do ln -s power "$dir/programs/power-$call"; done
  for ((node = 1; node <= $1; node++)); do install -D -m 666 /dev/null "$dir/out/power/n$node"; done
}

# The wait is inside the cluster, so that the switches end with it.
start_power_switches() {
  (cluster exec "$name" sleep infinity | operate_switches) </dev/null >>"$dir/log/power.log" 2>&1 &
}

operate_switches() {
  local file calls
  while read -r -t 0.5 || (($? > 128)); do
    for file in "$dir"/out/power/n*; do
      mapfile -t calls <"$file"
      [ ${#calls[@]} = 0 ] || switch_node "${file##*/}" "${calls[-1]}" </dev/null || true
    done
  done
}

# switch_node NODE LAST-CALL: like a real switch, it kills whatever runs on the node.
switch_node() {
  local off=$dir/run/$1.silent
  if [[ $2 != resume && ! -e $off ]]; then
    echo "$(date +%FT%T.%3N) $1 goes off"
    echo crash >"$off"
    crash_node "$1"
  elif [[ $2 = resume && -e $off && ! -e $dir/run/$1.stalled ]]; then
    # A controller ignores a node whose boot time is not after its order.
    (($(stat -c %Y "$dir/out/power/$1") + 2 < EPOCHSECONDS)) || return 0
    echo "$(date +%FT%T.%3N) $1 boots"
    cluster start "$name" "$1" "$release" -b
    rm "$off"
  fi
}

# event_power stall|boot NODE..., or event_power settle SECONDS [stalled]
event_power() {
  local node
  has_power_switches || die -2 "event power needs SuspendProgram={DIR}/programs/power-suspend"
  case $1 in
    stall) for node in "${@:2}"; do : >"$dir/run/$node.stalled"; done ;;
    boot) for node in "${@:2}"; do rm -f "$dir/run/$node.stalled"; done ;;
    settle) await_steady_power "${@:2}" ;;
    *) die -2 "usage: event power stall|boot NODE..., or event power settle SECONDS [stalled]" ;;
  esac
}

# await_steady_power SECONDS [stalled]: until nothing is in progress, except for stalled boots if so asked,
# and each node without jobs has stayed up for that long.
# What is still in progress after two minutes is for the session's queries to find.
await_steady_power() {
  local shown unused last_shown='' last_unused='' shown_at unused_at ends=$((SECONDS + 120))
  local in_progress='COMPLETING|BeginTime|Cleaning|Prolog|PENDING None|POWERING_DOWN'
  [ $# = 2 ] || in_progress+='|CONFIGURING|POWERING_UP'
  while ((SECONDS < ends)); do
    shown=$(as_root sh -c 'squeue -a -h -o "%i %T %r"; scontrol -a -o show node | grep -oE "(^NodeName| State)=\S+" | paste - -') || true
    unused=$(grep -E 'State=(IDLE|DOWN)' <<<"$shown" | grep -vE 'POWERED_DOWN|POWERING_UP') || true
    [[ $shown = "$last_shown" && ! $shown =~ $in_progress ]] || last_shown=$shown shown_at=$SECONDS
    [[ $unused = "$last_unused" && -n $unused ]] || last_unused=$unused unused_at=$SECONDS
    if ((SECONDS - shown_at > 5)) && { [ -z "$unused" ] || ((SECONDS - unused_at > $1)); }; then return 0; fi
    sleep 1.5
  done
}

# Each session begins with all nodes off and in service.
reset_power() {
  local file
  # A node that was resumed while off counts as silent for slurmctld, until it is powered down again.
  quietly 'scontrol update NodeName=ALL State=RESUME; scontrol update NodeName=ALL State=POWER_DOWN_FORCE; sleep 4'
  within 150 power_off_all || die "nodes do not power down with ${controller##*/}: $(as_root sinfo -a -N)"
  # Without this, slurmctld's backfill ignores the nodes after POWER_DOWN_FORCE (differences.md).
  quietly 'scontrol update NodeName=ALL State=IDLE'
  for file in "$dir"/out/power/n*; do : >"$file"; done
}

power_off_all() {
  local node state commands=''
  while read -r node state; do
    case $state in
      idle~) ;;
      *~) commands+="scontrol update NodeName=$node State=RESUME;" ;;
      *[%#!]) commands+=':;' ;;
      *) commands+="scontrol update NodeName=$node State=POWER_DOWN_FORCE;" ;;
    esac
  done < <(as_root sinfo -h -N -p main -o '%N %T' || echo none %)
  [ -n "$commands" ] || return 0
  quietly "$commands sleep 2"
  return 1
}
