# shellcheck shell=bash
# Sourced by packer/drill: a function for each drill. 0 when all is well.
# shellcheck disable=SC2034,SC2154,SC2016

# play DRILL HURT NOTE: as often as asked, `DRILL_hurts` does harm to `hurt`, the machine that leads; what the next question and the next
# submission wait for from then on is measured; then `DRILL_mends` it, and may leave a `note`. HURT and NOTE head their columns.
play() {
  local drill=$1 round at read write hurt note
  printf '%-6s %-10s %18s %18s   %s\n' ROUND "$2" "NEXT squeue, s" "NEXT sbatch, s" "$3"
  for ((round = 1; round <= rounds; round++)); do
    await_leader || return 1
    hurt=$leading note=''
    "${drill}_hurts"
    at=$(now_there)
    measure "$at" || faults=1
    "${drill}_mends" || return 1
    await_controllers || return 1
    printf '%-6s %-10s %18s %18s   %s\n' $round "$hurt" "$read" "$write" "$note"
  done
}

# measure MOMENT: the waits from then on, into `read` and `write`.
measure() {
  read=$(next_answer answers 1 "$1")
  write=$(next_answer ids 2 "$1")
  [ "$read" != never ] && [ "$write" != never ]
}

drill_failover() {
  local faults=0
  start_load
  play killing KILLED "LEADS THEN" || return 1
  judge_load
}
killing_hurts() { on "$hurt" systemctl kill -s KILL baton </dev/null; }
killing_mends() { await_leader && note=$leading; }

drill_power() {
  local faults=0
  start_load
  play cutting_power OFF "THERE AGAIN AFTER, s" || return 1
  judge_load
}
cutting_power_hurts() { power_off "$hurt"; }
cutting_power_mends() {
  local began=$SECONDS
  power_on "$hurt"
  await_machine "$hurt" 600
  await_controllers || return 1
  note=$((SECONDS - began))
}

# Who is cut off must not acknowledge anything, and those who are left must go on if they are a majority.
drill_partition() {
  local faults=0 at read write majority acknowledged
  start_load
  play cutting_off "CUT OFF" "" || return 1
  mapfile -t majority < <(controllers | head -n 2)
  "$here/cluster" cut "${majority[@]}"
  sleep 2
  at=$(now_there)
  sleep 30
  # Each was asked after the cut, and answered before its end.
  acknowledged=$(on "$client" "awk -v at=$at '\$2 > at { print \$1 }' /var/tmp/load/ids" </dev/null)
  at=$(now_there)
  "$here/cluster" join "${majority[@]}"
  measure "$at" || faults=1
  printf '%-6s %-10s %18s %18s\n' "" majority "$read" "$write"
  await_controllers || return 1
  ! grep . <<<"$acknowledged" || { echo "these jobs were acknowledged without a quorum"; faults=1; }
  judge_load
}
cutting_off_hurts() { "$here/cluster" cut "$hurt"; }
cutting_off_mends() { "$here/cluster" join "$hurt"; }

drill_disk_full() {
  local faults=0
  start_load
  play filling FULL "" || return 1
  judge_load
}
# root may use the last blocks, too
filling_hurts() { on "$hurt" 'fallocate -l "$(df -B1 --output=avail / | tail -n 1)" /var/lib/full; dd if=/dev/zero of=/var/lib/fuller bs=1M; dd if=/dev/zero of=/var/lib/fullest bs=512' </dev/null >/dev/null 2>&1 || true; }
filling_mends() {
  sleep 10
  on "$hurt" rm -f /var/lib/full /var/lib/fuller /var/lib/fullest </dev/null
}

# Forward and back in turns.
drill_clock() {
  local faults=0
  start_load
  play turning_clock "CLOCK OF" "BY, s" || return 1
  judge_load
}
turning_clock_hurts() { on "$hurt" "systemctl stop systemd-timesyncd; date -s @\$((\$(date +%s) $(clock_shift))) >/dev/null" </dev/null; }
turning_clock_mends() {
  note=$(clock_shift)
  sleep 10
  set_clock "$hurt"
}
clock_shift() { [ $((round % 2)) = 1 ] && echo +120 || echo -120; }

# Nodes lose their jobs, which begin again, and accounting its database's host.
drill_reboot_all() {
  local faults=0 round at read write name every began lost
  start_load
  printf '%-6s %18s %18s   %s\n' ROUND "NEXT squeue, s" "NEXT sbatch, s" "CONTROLLERS AND NODES READY AFTER, s"
  for ((round = 1; round <= rounds; round++)); do
    lost=$(on "$client" "sbatch --parsable -o /dev/null --wrap '[ \${SLURM_RESTART_COUNT:-0} != 0 ] || sleep 7777'" </dev/null)
    await "a job runs" 60 on "$client" "[ \"\$(squeue -h -o %T -j $lost)\" = RUNNING ]" || return 1
    mapfile -t every < <(names)
    power_off "${every[@]}"
    at=$(date +%s.%N) # machines take their time from here when they start
    began=$SECONDS
    for name in "${every[@]}"; do power_on "$name"; done
    for name in "${every[@]}"; do await_machine "$name" 900; done
    run_load
    measure "$at" || faults=1
    await_controllers || return 1
    await "all nodes take jobs" 600 on "$client" '! sinfo -h -N -o %t | grep -qvE "^(idle|mix|alloc)$"' || return 1
    printf '%-6s %18s %18s   %s\n' $round "$read" "$write" $((SECONDS - began))
    await "the job that ran then ends" 300 on "$client" "[ -z \"\$(squeue -h -j $lost 2>/dev/null)\" ]" || faults=1
    expect "  the job that ran then: begun again, and its end" "Restarts=1 COMPLETED" "scontrol -o show job $lost | sed -E 's/.*JobState=([A-Z_]+).* (Restarts=[0-9]+).*/\\2 \\1/'"
  done
  judge_load nodes-were-lost
}

# move COMMAND: on the first controller's host, where slurmctld is.
move() {
  local at read write
  at=$(now_there)
  if ! baton_on n1 "$1" </dev/null >"$machines/$1.log" 2>&1; then
    tail -n 5 "$machines/$1.log"
    return 1
  fi
  measure "$(now_there)" || return 1
  printf '%-6s %-10s %18s %18s   %s\n' "$round" "$1" "$(longest_wait answers 1 "$at")" "$(longest_wait ids 2 "$at")" "$(on n1 systemctl is-active slurmctld </dev/null | sed 's/^active$/slurmctld/; s/^inactive$/Baton/')"
}

# start_watched: two jobs that live through the next move, and do what they are there for when they are told.
start_watched() {
  eater=$(on "$client" 'sbatch --parsable -c1 --mem=100 -o /dev/null --wrap "trap \"python3 -c \\\"bytearray(300 << 20)\\\"; exit\" USR1; while :; do sleep 1; done"' </dev/null)
  worker=$(on "$client" 'sbatch --parsable -c1 --mem=100 -o /dev/null --wrap "trap \"exit 0\" USR1; while :; do sleep 1; done"' </dev/null)
  await "they run" 60 on "$client" "[ \"\$(squeue -h -t R -j $eater,$worker | wc -l)\" = 2 ]"
}

# judge_watched WHEN
judge_watched() {
  expect "started under $1: cores that a step of it sees" 1 "srun --overlap --jobid=$worker nproc"
  on "$client" "scancel --batch -s USR1 $eater $worker" </dev/null
  await "they end" 120 on "$client" "[ -z \"\$(squeue -h -j $eater,$worker 2>/dev/null)\" ]" || faults=1
  expect "  one that takes 300 MB and may have 100" OUT_OF_MEMORY "scontrol show job $eater | grep -o 'JobState=[A-Z_]*' | cut -d= -f2"
  sleep 5
  expect "  records that accounting has of the other" 1 "sacct -X -D -n -P -j $worker -o JobID | wc -l"
  expect "  how it ended, and the memory that it used" "COMPLETED\|[1-9][0-9]*K?" "sacct -n -P -j $worker.batch -o State,MaxRSS"
}

drill_takeover() {
  local faults=0 round eater worker
  on "$client" systemctl -q is-active slurmdbd </dev/null || { echo "its image lacks accounting: packer/build --packages slurmdbd,mariadb-server"; return 1; }
  start_load
  printf '%-6s %-10s %18s %18s   %s\n' ROUND MOVE "LONGEST squeue, s" "LONGEST sbatch, s" "RUNS THE CLUSTER THEN"
  for ((round = 1; round <= rounds; round++)); do
    start_watched && move handback || return 1
    judge_watched Baton
    start_watched && move takeover || return 1
    judge_watched slurmctld
  done
  judge_load
}

# expect WHAT PATTERN COMMAND...: the last line that it prints on the client's machine.
expect() {
  local what=$1 expected=$2 seen
  shift 2
  seen=$(on "$client" "$@" </dev/null 2>&1 | tail -n 1)
  printf '%-62s %s\n' "$what" "$seen"
  [[ $seen =~ ^($expected)$ ]] || { printf '    and should be %s\n' "$expected"; faults=1; }
}

drill_limits() {
  local faults=0
  expect "the hierarchy of cgroups" "cgroup2fs" stat -fc %T /sys/fs/cgroup
  expect "slurmd" "slurm-wlm .*|slurm .*" slurmd -V
  expect "cores of a job that asked for one" "1" srun -n1 -c1 --mem=50 nproc
  expect "memory that a job of 100 MB may have, from its cgroup" "104857600" \
    'srun -n1 --mem=100 sh -c "cd /sys/fs/cgroup\$(sed -n s/^0:://p /proc/self/cgroup); while [ \$(cat memory.max) = max ]; do cd ..; done; cat memory.max"'
  expect "one that takes 300 MB all the same" "OUT_OF_MEMORY" \
    'id=$(sbatch --parsable -W -n1 --mem=100 -o /dev/null --wrap "python3 -c \"b = bytearray(300 << 20)\""); scontrol show job $id | grep -o "JobState=[A-Z_]*" | cut -d= -f2'
  expect "processes that a cancelled job leaves" "0" \
    'id=$(sbatch --parsable -n1 --mem=50 -o /dev/null --wrap "setsid sleep 7777 & wait"); until pgrep -f "sleep 7777" >/dev/null || [ "$(squeue -h -o %T -j $id)" = RUNNING ]; do sleep 0.3; done; sleep 1
     node=$(squeue -h -o %N -j $id); scancel $id; while [ -n "$(squeue -h -j $id)" ]; do sleep 0.5; done; srun -w $node sh -c "pgrep -cx sleep || true"'
  return $faults
}
