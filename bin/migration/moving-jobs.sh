# shellcheck shell=bash
# Sourced by the scripts that move a cluster between slurmctld and Baton: jobs that run and wait meanwhile, and
# the check that each ran once, to its end, under its own id. They use the caller's cluster, name, release, dir, home.
# shellcheck disable=SC2154,SC2016  # the jobs' own variables

client() { cluster client "$name" "$release" "$@"; }

failures=0
line() { # line WHAT ok|WRONG...
  printf '%-62s %s\n' "$1" "$2"
  [ "$2" = ok ] || failures=$((failures + 1))
}
same() { # same WHAT EXPECTED ACTUAL
  if [ "$2" = "$3" ]; then line "$1" ok; else
    line "$1" WRONG
    diff <(echo "$2") <(echo "$3") | head -n 20 || true
  fi
}

# prepare_jobs: once the cluster is made. What runs leaves a line when it begins and one when it ends, and ends when the file
# `go` is there.
prepare_jobs() {
  install -d -o 2001 -g 2001 "$home/ran" "$home/ended"
  cat >"$home/work" <<'X'
#!/bin/bash
id=${SLURM_ARRAY_JOB_ID:-$SLURM_JOB_ID}.${SLURM_ARRAY_TASK_ID:-0}.${SLURM_PROCID:-0}.$1
echo x >>ran/$id
trap "touch go.$id" USR1
exec 9<> <(:) # nothing ever comes: a rest without a fork, of which many jobs would make many
while [ ! -e go ] && [ ! -e "go.$id" ]; do read -rt 0.2 -u 9; done
echo x >>ended/$id
exit ${2:-0}
X
  chmod 755 "$home/work"
}
batch() { client alice sbatch --parsable -o '%x.%A.%a.out' "$@"; }

# The queue as users see it, without what moves with the clock.
queue() { client alice squeue -r -h -S i -o '%i|%j|%u|%T|%D|%C|%N|%l|%E|%P|%Q' | sort; }
settled_queue() {
  local before='' now round
  for ((round = 0; round < 20; round++)); do
    now=$(queue)
    [[ $now != "$before" || $now = *'|COMPLETING|'* ]] || break
    before=$now
    sleep 1
  done
  echo "$now"
}

# slurmctld tells an srun that its job has ended even if that srun ended it, and complains if the srun exits just then.
errors() { slurmctld_errors "$dir/log/slurmctld.log" | sed '/(msg_type=SRUN_JOB_COMPLETE) failed: Connection reset by peer$/d'; }

# tasks COUNT: waits until as many tasks have begun, for a minute.
tasks() {
  local round
  for ((round = 0; round < 200; round++)); do
    [ "$(find "$home/ran" -type f | wc -l)" -lt "$1" ] || return 0
    sleep 0.3
  done
}

# await_end ROUNDS NAMES: until all jobs have ended but those of these names (a pattern), for ROUNDS half seconds.
await_end() {
  local round
  for ((round = 0; round < $1; round++)); do
    [ "$(client alice squeue -r -h -t R,CG,S,PD -o '%j' | grep -cvE "^($2)\$")" -gt 0 ] || break
    sleep 0.5
  done
}

each_ran_once() {
  same "none ran twice, or was cut off" "" \
    "$(cd "$home" && for file in ran/*; do [ "$(wc -l <"$file")" = 1 ] && [ "$(wc -l <"ended/${file#ran/}" 2>/dev/null)" = 1 ] || echo "$file"; done)"
}

# Name, state and exit code of each job but those of which there are many (wrap: bin/lib/load).
job_ends() {
  client root scontrol -o show jobs | sed -nE 's/.* JobName=([^ ]*) .* JobState=([A-Z]+) .* ExitCode=([0-9:]+) .*/\1 \2 \3/p' | grep -vE '^(stream|wrap) ' | sort
}

short_has_ended() { [ "$(client alice squeue -h -t all -n short -o %T)" = COMPLETED ]; }

# Eleven tasks that run until the file `go` is there, three jobs that wait, and one that has ended.
start_jobs() {
  local one
  batch -J short --wrap 'true' >/dev/null
  one=$(batch -J one ./work one)
  batch -J fails ./work fails 3 >/dev/null
  batch -J wide -N 2 -n 4 --wrap 'srun ./work wide' >/dev/null
  batch -J array -a '1-6%2' --wrap './work array' >/dev/null
  client alice sbatch --parsable -o het.out -J het -n 1 : -n 1 --wrap './work het' >/dev/null
  batch -J held -H ./work held >/dev/null
  batch -J after -d "afterok:$one" ./work after >/dev/null
  batch -J later --begin=now+1hour ./work later >/dev/null
  client alice srun -J open -n 2 -l bash -c './work open & exec 9<> <(:); n=0
    while [ ! -e go ]; do echo line $((n += 1)); read -rt 0.1 -u 9; done; wait; echo last $n' \
    >"$home/open.out" 2>"$home/open.err" &
  open=$!
  tasks 11
  within 120 short_has_ended || die "the job 'short' does not end" # the queue must not change during a move
  running=$(find "$home/ran" -type f | wc -l)
  line "tasks running with slurmctld $release: $running" "$([ "$running" = 11 ] && echo ok || echo WRONG)"
}

# Jobs that Baton accepts and starts: six tasks, three of them on two nodes, and one job that waits for the first.
start_own_jobs() {
  local own
  own=$(batch -J own ./work own)
  batch -J ownstep -n 2 --wrap 'srun ./work ownstep' >/dev/null
  batch -J ownwide -N 2 -n 3 --wrap 'srun ./work ownwide' >/dev/null
  batch -J ownafter -d "afterok:$own" ./work ownafter >/dev/null
  tasks $((running + 6))
}

# finish_jobs: lets all end, and looks at what became of them.
finish_jobs() {
  local status=0 lost wanted ran states
  touch "$home/go"
  await_end 150 'held|later|wrap'
  wait "$open" || status=$?
  line "the srun that was open all the time ended with 0" "$([ "$status" = 0 ] && echo ok || echo "WRONG: $status $(tail -n 2 "$home/open.err")")"
  lost=$(awk '$2 == "line" { if ($3 != ++n[$1]) print } $2 == "last" { if ($3 != n[$1]) print; done++ } END { if (done != 2) print "no end" }' "$home/open.out" | wc -l)
  line "of its $(wc -l <"$home/open.out") lines none is lost" "$([ "$lost" = 0 ] && echo ok || echo "WRONG: $lost")"
  wanted='after array:6 fails het one open:2 own ownafter ownstep:2 ownwide:3 wide:4'
  ran=$(cd "$home/ran" && find . -type f -printf '%f\n' | sed 's/.*\.//' | sort | uniq -c | awk '{ printf "%s%s ", $2, ($1 > 1 ? ":" $1 : "") }' | sed 's/ $//')
  same "each script and task ran" "$wanted" "$ran"
  each_ran_once
  states=$(job_ends | uniq -c | awk '{ print $1, $2, $3, $4 }')
  same "how the jobs ended" '1 after COMPLETED 0:0
6 array COMPLETED 0:0
1 fails FAILED 3:0
1 held PENDING 0:0
2 het COMPLETED 0:0
1 later PENDING 0:0
1 one COMPLETED 0:0
1 open COMPLETED 0:0
1 own COMPLETED 0:0
1 ownafter COMPLETED 0:0
1 ownstep COMPLETED 0:0
1 ownwide COMPLETED 0:0
1 short COMPLETED 0:0
1 wide COMPLETED 0:0' "$states"
}
