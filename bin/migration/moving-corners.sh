# shellcheck shell=bash
# Sourced after moving-jobs.sh by `takeover --corners`: jobs in every state that is hard to carry over. One is suspended, one is
# attached to, one is waited for by `sbatch --wait`; a prolog and an epilog run, a slurmd is away, a node is powered down, and nodes are
# reserved, now and for later; a partition is open to one group only. They replace start_jobs, start_own_jobs and finish_jobs.
# shellcheck disable=SC2154,SC2034,SC2016  # the caller's, what takeover uses, and what jobs' shells expand

# What the cluster needs for it, for `cluster create`.
corner_settings=(
  --set "Prolog=$dir/out/prolog" --set "Epilog=$dir/out/epilog" --set BatchStartTimeout=120
  --set "SuspendProgram=$dir/out/suspend" --set "ResumeProgram=$dir/out/resume" --set 'SuspendExcNodes=n[1-3]'
  --set SuspendTime=8 --set SuspendTimeout=5 --set ResumeTimeout=120
  --set 'PartitionName=main Nodes=n[1-3] Default=YES MaxTime=INFINITE State=UP'
  --set 'PartitionName=cloud Nodes=n4 MaxTime=INFINITE State=UP'
)

# A prolog that runs holds the script back in slurmd; here, the controller does.
[ "$release" = 22.05 ] || corner_settings+=(--set PrologFlags=Alloc,DeferBatch)

# prepare_corners: once the cluster is made, and before anything runs there.
prepare_corners() {
  local what
  for what in prolog epilog; do
    printf '#!/bin/sh\nwhile [ -e %s/out/%s.$SLURM_JOB_ID ]; do sleep 0.2; done\n' "$dir" $what >"$dir/out/$what"
  done
  mkfifo -m 666 "$dir/power"
  for what in suspend resume; do printf '#!/bin/sh\necho "%s $1" >%s/power\n' $what "$dir" >"$dir/out/$what"; done
  chmod 755 "$dir"/out/{prolog,epilog,suspend,resume}
  serve_power &
  power=$!
}

# What a power switch is elsewhere; slurmd -b says that its node has just booted.
serve_power() {
  local verb node
  while read -r verb node; do
    case $verb in
      suspend) cluster stop "$name" "$node" || true ;;
      resume) cluster start "$name" "$node" "$release" -b || true ;;
    esac
  done <>"$dir/power"
}

# until_state JOB STATE: for a minute.
until_state() {
  local round
  for ((round = 0; round < 200; round++)); do
    [ "$(client alice squeue -h -j "$1" -o %T 2>/dev/null)" != "$2" ] || return 0
    sleep 0.3
  done
  line "job $1 is $2" "WRONG: $(client alice squeue -h -j "$1" -o '%T %r' 2>&1)"
}

# held_by WHAT NAME: a job whose prolog or epilog lasts until its file is gone; prints its id.
held_by() {
  local id
  id=$(batch -H -J "$2" ./work "$2")
  touch "$dir/out/$1.$id"
  client alice scontrol release "$id"
  echo "$id"
}

start_jobs() {
  local id round
  client root scontrol create reservation reservationname=course users=alice nodes=n3 starttime=now duration=600 >/dev/null
  client root scontrol create reservation reservationname=exam users=alice nodes=n2 starttime=now+5hours duration=60 >/dev/null
  client root scontrol update partitionname=cloud allowgroups=alice
  batch -J lesson --reservation=course ./work lesson >/dev/null
  batch -J exam --reservation=exam ./work exam >/dev/null
  away=$(batch -J away -w n2 -t 60 ./work away)
  paused=$(batch -J paused -w n1 -t 60 ./work paused)
  attached=$(batch -J attached -w n1 -t 60 --wrap 'srun bash -c "n=0; while [ ! -e go ]; do echo line \$((n += 1)); sleep 0.1; done; echo last \$n"')
  client alice sbatch --wait -o waited.out -J waited -w n1 -t 60 ./work waited 5 >"$home/wait.out" 2>&1 &
  waiting=$!
  tasks 4
  client alice sattach "$attached.0" >"$home/attached.txt" 2>"$home/attached.err" &
  attaching=$!
  cluster kill "$name" n2
  id=$(held_by prolog prologued)
  until_state "$id" RUNNING
  cleaned=$(held_by epilog cleaned)
  tasks 5
  client alice scancel --signal=USR1 --batch "$cleaned" # it alone ends now
  until_state "$cleaned" COMPLETING
  client root scontrol suspend "$paused" # last: slurmctld gives its cores to others, and complains of it when it starts
  until_state "$paused" SUSPENDED
  for ((round = 0; round < 100; round++)); do
    [ "$(client alice sinfo -h -n n4 -o %t)" != 'idle~' ] || break
    sleep 0.5
  done
  same "a node that nobody uses is powered down" 'idle~' "$(client alice sinfo -h -n n4 -o %t)"
  running=$(find "$home/ran" -type f | wc -l)
  same "scripts that have begun with slurmctld $release" 5 "$running"
}

start_own_jobs() {
  same "what is suspended, reserved and off under Baton" 'SUSPENDED ACTIVE INACTIVE idle~' "$(
    {
      client alice squeue -h -j "$paused" -o %T
      client alice sinfo -h -T | awk '{ print $2 }'
      client alice sinfo -h -n n4 -o %t
    } | xargs
  )"
  rm -f "$dir"/out/{prolog,epilog}.*
  client root scontrol resume "$paused"
  cluster start "$name" n2 "$release"
  batch -J woken -p cloud ./work woken >/dev/null
  batch -J pupil --reservation=course ./work pupil >/dev/null
  batch -J outside -w n3 -t 10 ./work outside >/dev/null
  tasks $((running + 3)) # the one whose prolog has ended, too
}

finish_jobs() {
  local status=0 ran states
  touch "$home/go"
  await_end 150 'exam|outside|stream'
  wait "$waiting" || status=$?
  same "sbatch --wait ended with its job's exit code" 5 "$status"
  status=0
  wait "$attaching" || status=$?
  same "sattach ended with 0, and missed nothing since it came" '0 ' "$status $(
    awk '$1 == "line" { if (n && $2 != n + 1) print; n = $2 } $1 == "last" { if ($2 != n) print; done = 1 } END { if (!done) print "no end" }' "$home/attached.txt" | head -n 3
  )"
  ran=$(cd "$home/ran" && find . -type f -printf '%f\n' | sed 's/.*\.//' | sort | xargs)
  same "each script ran" 'away cleaned lesson paused prologued pupil waited woken' "$ran"
  each_ran_once
  states=$(job_ends)
  same "how the jobs ended" 'attached COMPLETED 0:0
away COMPLETED 0:0
cleaned COMPLETED 0:0
exam PENDING 0:0
lesson COMPLETED 0:0
outside PENDING 0:0
paused COMPLETED 0:0
prologued COMPLETED 0:0
pupil COMPLETED 0:0
waited FAILED 5:0
woken COMPLETED 0:0' "$states"
  kill "$power" 2>/dev/null || true
}
