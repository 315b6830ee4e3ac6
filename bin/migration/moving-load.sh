# shellcheck shell=bash
# Sourced after moving-jobs.sh by scripts that move a busy cluster: a hundred batch jobs that run, five sruns that write, two
# sallocs, an array of 200 tasks half done and five hundred jobs that wait. They replace start_jobs, start_own_jobs and finish_jobs.
# Whoever waits for the end reads from a pipe: a hundred shells that look every second would be a load of their own.
# shellcheck disable=SC2154,SC2016,SC2034  # the jobs' own variables; what takeover and drills/takeover use

# prepare_load: once the cluster is made.
prepare_load() {
  mkfifo -m 666 "$home/gate"
  # hold NAME [CODE]: a task that leaves a line when it begins and one when it ends, and ends when the gate is opened.
  cat >"$home/hold" <<'X'
#!/bin/bash
id=${SLURM_ARRAY_JOB_ID:-$SLURM_JOB_ID}.${SLURM_ARRAY_TASK_ID:-0}.${SLURM_PROCID:-0}.$1
echo x >>ran/$id
echo "begin $id"
[ "${SLURM_ARRAY_TASK_ID:-999}" -le 100 ] || [ -e go ] || read -r _ <gate
echo "end $id"
echo x >>ended/$id
exit "${2:-0}"
X
  # tell: numbers its lines while the gate is closed, five a second.
  cat >"$home/tell" <<'X'
#!/bin/bash
exec 9<> <(:)
n=0
while [ ! -e go ]; do echo "line $((n += 1))"; read -rt 0.2 -u 9; done
echo "last $n"
X
  chmod 755 "$home/hold" "$home/tell"
}

sessions=()
session() { # session WHICH COMMAND...: a client that stays, with its output in files
  local which=$1
  shift
  client alice "$@" >"$home/$which.out" 2>"$home/$which.err" &
  sessions+=("$!:$which")
}

start_jobs() {
  local i
  for ((i = 1; i <= 5; i++)); do session "srun$i" srun -J srun ./tell; done
  for ((i = 1; i <= 2; i++)); do
    # the step after the move is made by who leads then
    session "salloc$i" salloc -J salloc -n 2 bash -c 'srun ./hold salloc && srun echo after'
  done
  client alice bash -c 'for ((i = 0; i < 100; i++)); do
    sbatch --parsable -J "run$((i % 5))" -o "%x.%A.out" ./hold "run$((i % 5))" $((i % 5)) >>running || exit 1
  done
  sbatch --parsable -J array -a 1-200%10 -o "array.%A.%a.out" ./hold array >/dev/null
  mapfile -t first <running
  for ((i = 0; i < 100; i++)); do sbatch --parsable -J after -o /dev/null -d "afterany:${first[i]}" ./hold after >/dev/null; done
  for ((i = 0; i < 100; i++)); do sbatch --parsable -J afterok -o /dev/null -d "afterok:${first[i]}" ./hold afterok >/dev/null; done
  for ((i = 0; i < 150; i++)); do sbatch --parsable -J later -o /dev/null --begin=now+1hour ./hold later >/dev/null; done
  for ((i = 0; i < 150; i++)); do sbatch --parsable -J held -o /dev/null -H ./hold held >/dev/null; done'
  # 100 jobs, 4 tasks of the sallocs, 100 tasks that have ended and 10 that run
  tasks 214
  running=$(find "$home/ran" -type f | wc -l)
  line "scripts and tasks begun with slurmctld $release: $running" "$([ "$running" = 214 ] && echo ok || echo WRONG)"
}

start_own_jobs() {
  client alice bash -c 'for ((i = 0; i < 10; i++)); do sbatch --parsable -J own -o "own.%A.out" ./hold own; done' >/dev/null
  tasks $((running + 10))
}

# What is left of a file's lines when none is lost: `tell` numbers them.
lost_lines() { awk '$1 == "line" { if ($2 != ++n) print } $1 == "last" { if ($2 != n) print; done = 1 } END { if (!done) print "no end" }' "$1"; }

finish_sessions() {
  local one status wrong='' which
  for one in "${sessions[@]}"; do
    status=0 which=${one#*:}
    wait "${one%%:*}" || status=$?
    [ "$status" = 0 ] || wrong+="$which: exit code $status: $(tail -n 1 "$home/$which.err")"$'\n'
    case $which in
      srun*) [ -z "$(lost_lines "$home/$which.out")" ] || wrong+="$which: lost lines"$'\n' ;;
      salloc*) [ "$(grep -c '^after$' "$home/$which.out")" = 2 ] || wrong+="$which: no second step"$'\n' ;;
    esac
  done
  same "five sruns lost none of $(cat "$home"/srun?.out | wc -l) lines, two sallocs went on" "" "${wrong%$'\n'}"
}

finish_jobs() {
  local wanted ran states opened
  touch "$home/go"
  # who came too late to see the file is let go by the pipe
  client alice bash -c 'exec 9<>gate; while [ ! -e opened ]; do echo >&9; sleep 0.02; done' &
  opened=$!
  await_end 600 'held|later|afterok|stream'
  finish_sessions
  touch "$home/opened"
  wait "$opened"
  wanted='after:100 afterok:20 array:200 own:10 run0:20 run1:20 run2:20 run3:20 run4:20 salloc:4'
  ran=$(cd "$home/ran" && find . -type f -printf '%f\n' | sed 's/.*\.//' | sort | uniq -c | awk '{ printf "%s%s ", $2, ($1 > 1 ? ":" $1 : "") }' | sed 's/ $//')
  same "each script and task ran" "$wanted" "$ran"
  each_ran_once
  same "each output is whole" "" \
    "$(cd "$home" && for file in run?.*.out array.*.out own.*.out; do [ "$(cut -d' ' -f1 "$file" | tr '\n' ' ')" = 'begin end ' ] || echo "$file"; done)"
  states=$(job_ends | uniq -c | awk '{ print $1, $2, $3, $4 }')
  same "how the jobs ended" '100 after COMPLETED 0:0
20 afterok COMPLETED 0:0
80 afterok PENDING 0:0
200 array COMPLETED 0:0
150 held PENDING 0:0
150 later PENDING 0:0
10 own COMPLETED 0:0
20 run0 COMPLETED 0:0
20 run1 FAILED 1:0
20 run2 FAILED 2:0
20 run3 FAILED 3:0
20 run4 FAILED 4:0
2 salloc COMPLETED 0:0
5 srun COMPLETED 0:0' "$states"
}
