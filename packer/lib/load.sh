# shellcheck shell=bash
# Sourced by packer/drill: real clients on the last machine, which submit and ask all the time, and what became of each job.
# shellcheck disable=SC2154,SC2016

# Each script leaves a line on its node when it begins and one when it ends, which a power cut does not take back.
job='#!/bin/sh
file=/var/tmp/ran/$SLURM_JOB_ID
run=restart=${SLURM_RESTART_COUNT:-0}
echo "begun $run" >>"$file"; sync "$file"
sleep 0.5
echo "ended $run" >>"$file"; sync "$file"'

# What is acknowledged counts, and what is not is tried again, as a person would: each line has when that try began, when its answer
# came, and when the first try began.
submitting='#!/bin/bash
cd /var/tmp/load
while [ ! -e stop ]; do
  wanted=$(date +%s.%N) begun=$wanted
  until id=$(sbatch --parsable -o /dev/null job 2>>sbatch.errors) || [ -e stop ]; do sleep 0.2; begun=$(date +%s.%N); done
  [ -z "$id" ] || { echo "$id $begun $(date +%s.%N) $wanted" >>ids; sync ids; }
  sleep 2
done'

asking='#!/bin/bash
cd /var/tmp/load
while [ ! -e stop ]; do
  wanted=$(date +%s.%N) begun=$wanted
  until squeue -h -u nobody 2>>squeue.errors || [ -e stop ]; do sleep 0.2; begun=$(date +%s.%N); done
  echo "$begun $(date +%s.%N) $wanted" >>answers
  sleep 0.2
done'

start_load() {
  local name
  for name in $(names); do on "$name" 'rm -rf /var/tmp/ran; mkdir -m 1777 /var/tmp/ran' </dev/null; done
  on "$client" 'systemctl stop load ask 2>/dev/null; rm -rf /var/tmp/load; mkdir /var/tmp/load; cd /var/tmp/load; touch ids answers' </dev/null
  on "$client" 'cat >/var/tmp/load/job' <<<"$job"
  on "$client" 'cat >/var/tmp/load/submit' <<<"$submitting"
  on "$client" 'cat >/var/tmp/load/ask' <<<"$asking"
  on "$client" 'cd /var/tmp/load; chmod +x job submit ask; chown -R alice .; chmod 755 .; sync' </dev/null
  run_load
  await "jobs are submitted" 60 on "$client" '[ $(wc -l </var/tmp/load/ids) -ge 3 ]'
}

run_load() { on "$client" 'cd /var/tmp/load; systemd-run -q --collect --uid=alice --unit=load ./submit; systemd-run -q --collect --uid=alice --unit=ask ./ask' </dev/null; }

# await WHAT SECONDS COMMAND...
await() {
  local what=$1 deadline=$((SECONDS + $2))
  shift 2
  until "$@" </dev/null >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || { echo "not so within its time: $what"; return 1; }
    sleep "${pause:-0.5}"
  done
}

now_there() { on "$client" date +%s.%N </dev/null; }

# next_answer FILE COLUMN MOMENT: seconds from MOMENT to the first answer to a client that began after it. Waits for it.
next_answer() {
  local seconds
  for ((try = 0; try < 600; try++)); do
    seconds=$(on "$client" "awk -v at=$3 '\$$2 > at { printf \"%.1f\", \$($2 + 1) - at; exit }' /var/tmp/load/$1" </dev/null)
    [ -z "$seconds" ] || { echo "$seconds"; return; }
    sleep 0.5
  done
  echo never
}

# longest_wait FILE COLUMN MOMENT: the most seconds that a client waited for its answer, however often it had to ask, from MOMENT on.
longest_wait() { on "$client" "awk -v at=$3 '\$($2 + 1) > at { wait = \$($2 + 1) - \$($2 + 2); if (wait > most) most = wait } END { printf \"%.1f\", most }' /var/tmp/load/$1" </dev/null; }

# judge_load [nodes-were-lost]: stops submitting, waits until the queue is empty, and looks at each acknowledged job. It adds to the
# caller's `faults`, and is 0 when there are none.
judge_load() {
  local work name
  work=$(mktemp -d)
  on "$client" 'touch /var/tmp/load/stop; while systemctl -q is-active load ask; do sleep 0.2; done' </dev/null
  await "the queue is empty" 900 on "$client" '[ -z "$(squeue -h || echo unknown)" ]' || faults=1
  mkdir "$work"/{ids,ran,ended}
  on "$client" cat /var/tmp/load/ids </dev/null | awk '{ print $1 }' >"$work/ids/sbatch"
  on "$client" scontrol -o show jobs </dev/null >"$work/jobs"
  for name in $(names); do on "$name" 'cd /var/tmp/ran && grep -H . * 2>/dev/null' </dev/null || true; done |
    while IFS=': ' read -r id event run; do echo "$run" >>"$work/${event/begun/ran}/$id"; done
  if on "$client" systemctl -q is-active slurmdbd </dev/null; then
    # a clock that went forward leaves jobs of the future
    on "$client" 'cat >/var/tmp/load/records' <<<'sacct -a -n -X -P -S 2000-01-01 -E now+1hour -o JobID,State | tr "|" " "'
    await "accounting has been told" 120 on "$client" 'records=$(sh /var/tmp/load/records) && ! grep -qE "PENDING|RUNNING" <<<"$records"' || faults=1
    on "$client" sh /var/tmp/load/records </dev/null | sort >"$work/records"
  fi
  "$bin/drills/judge" "${1:-machines}" "$work" || faults=1
  [ $faults = 0 ] || cp -r "$work" "$machines/judged"
  rm -rf "$work"
  return $faults
}

# leader: the machine whose controller leads, by its own figures; nothing while none does.
leader() {
  local name
  for name in $(controllers); do
    if is_on "$name" && [[ $(page "$name" /metrics) == *$'\nbaton_leader 1'* ]]; then echo "$name"; return; fi
  done
}

await_leader() {
  for ((try = 0; try < 300; try++)); do
    leading=$(leader)
    [ -z "$leading" ] || return 0
    sleep 1
  done
  echo "nobody leads"
  return 1
}

# await_controllers: until each has caught up.
await_controllers() {
  local name
  for name in $(controllers); do
    await "the controller of $name is ready" 600 is_ready "$name" || return 1
  done
}
