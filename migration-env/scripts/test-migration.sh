#!/bin/bash
# test-migration.sh [--json FILE]: moves the cluster from slurmctld to Baton and back, with jobs running, in eight phases. Run in the container
# test-runner. Prints a line for each check, and at last all as JSON, which is also in /results/migration.json. Exit code 1 if one fails.
# shellcheck disable=SC2016,SC2029  # what others expand; names that are known here
set -uo pipefail
results=/results/migration.json
case ${1:-} in
  '') ;;
  --json) results=${2:?--json needs a file} ;;
  -h | --help) sed -n '2,3s/^# //p' "$0"; exit 0 ;;
  *) echo "test-migration.sh: unknown argument $1" >&2; exit 2 ;;
esac
if [ -t 1 ]; then green=$'\e[32m' red=$'\e[31m' bold=$'\e[1m' plain=$'\e[0m'; else green='' red='' bold='' plain=''; fi
controllers=baton-controller:6900
[ "${CONTROLLERS:-1}" = 1 ] || controllers+=,baton-controller-2:6900,baton-controller-3:6900
# On a busy machine the containers may get a tenth of a core.
patience=360
log=$(mktemp)
lines=$(mktemp)

# alice COMMAND...: as a user, in the home that all machines share.
as_alice() { setpriv --reuid alice --regid alice --init-groups env -C /home/alice HOME=/home/alice USER=alice "$@"; }
alice() { as_alice timeout "$patience" "$@"; }
submit() { alice sbatch --parsable "$@" | cut -d ';' -f 1; }
state() { scontrol show job "$1" 2>/dev/null | sed -n 's/.*JobState=\([A-Z_]*\).*/\1/p' | head -n 1; }
queue() { squeue -h -r -t all -S i -o '%i|%j|%u|%T|%N'; }
# As squeue shows it once nothing is left that ends by itself: the long job, the open srun and one that is held stay.
three_are_left() { [ "$(squeue -h -r | wc -l)" = 3 ]; }
settled() {
  soon three_are_left >&2
  queue
}
on_controller() { ssh slurm-controller "$@"; }
baton() { on_controller baton "$@" --controller "$controllers"; }

phase() {
  number=$1 title=$2
  printf '\n%sphase %s: %s%s\n' "$bold" "$number" "$title" "$plain"
}
# check WHAT COMMAND...: a line, and for JSON another; what the command says is shown if it fails.
check() {
  local what=$1 began outcome=ok
  shift
  began=$(date +%s%3N)
  "$@" >"$log" 2>&1 || outcome=failed
  printf '  %-62s %s%s%s %s ms\n' "$what" "$([ $outcome = ok ] && echo "$green" || echo "$red")" "$outcome" "$plain" $(($(date +%s%3N) - began))
  [ $outcome = ok ] || sed 's/^/    /' "$log" | tail -n 20
  jq -cn --arg phase "$number" --arg title "$title" --arg check "$what" --arg outcome "$outcome" --argjson ms $(($(date +%s%3N) - began)) \
    '{phase: $phase, title: $title, check: $check, outcome: $outcome, milliseconds: $ms}' >>"$lines"
}
# soon COMMAND...: until it succeeds.
soon() {
  local end=$((SECONDS + patience))
  until "$@"; do
    [ $SECONDS -lt $end ] || { echo "not within $patience s: $*"; return 1; }
    sleep 0.3
  done
}
is() { [ "$1" = "$2" ] || { printf 'expected:\n%s\nfound:\n%s\n' "$1" "$2"; return 1; }; }
job_is() { is "$2" "$(state "$1")"; }
# slurmctld cannot serve slurm-node-3, which is of another release.
idle() { ! sinfo -h -N -n slurm-node,slurm-node-2 -o %T | grep -qvE '^(idle|mixed|allocated)$' || { sinfo -N; sinfo -R; return 1; }; }

rm -f /home/alice/*
# Whatever becomes of the phases, the jobs end, the queue is empty, and slurmctld runs the cluster at the end.
clean() {
  touch /home/alice/go
  scancel -u alice 2>/dev/null
  [ "$(baton status --json 2>/dev/null | jq -r .phase)" != active ] ||
    baton handback --stop "'/scripts/slurmctld stop'" --start "'/scripts/slurmctld start'" >/dev/null 2>&1
  rm -f "$log" "$lines"
}
trap clean EXIT

phase 1 "Slurm works"
check "slurmctld answers" soon sh -c 'scontrol ping | grep -q "slurm-controller is UP"'
check "all nodes are in service" soon idle
check "a command on two nodes" alice srun -N 2 hostname
check "accounting knows the cluster" soon sh -c 'sacctmgr -n show cluster | grep -q migration'

phase 2 "jobs of all kinds"
on_line() { long=$(submit /jobs/long.sh) && short=$(submit /jobs/short.sh) && array=$(submit /jobs/array.sh) && gpu=$(submit /jobs/gpu.sh) && parallel=$(submit /jobs/parallel.sh); }
check "sbatch: short, long, array, GPU, parallel" on_line
pipeline=$(alice /jobs/pipeline.sh)
held=$(submit -H /jobs/short.sh)
as_alice srun -J open -l -n 2 bash -c 'n=0; until [ -e go ]; do echo "line $((n += 1))"; sleep 0.3; done; echo "last $n"' >/home/alice/open.out 2>&1 &
open=$!
check "the long job runs" soon job_is "$long" RUNNING
check "the short job ends" soon job_is "$short" COMPLETED
check "an srun is open" soon grep -q 'line 5' /home/alice/open.out

phase 3 "Baton in the shadow of slurmctld"
# figure NAME: of the shadow, summed over its labels.
figure() { curl -fs http://baton-shadow:8080/metrics | awk -v name="$1" 'index($1, name) == 1 { n += $NF; found = 1 } END { print found ? n : "none" }'; }
# The shadow does not compare jobs that started before it did, and it may have started late: so jobs keep coming.
next_job=0
decides() {
  local started
  started=$(figure baton_shadow_started_total)
  [[ $started == none || $started -lt 3 ]] || return 0
  echo "decided on: $started"
  if [ $SECONDS -ge $next_job ]; then
    next_job=$((SECONDS + 10))
    submit /jobs/short.sh
  fi
  return 1
}
check "it has decided on the jobs that slurmctld started" soon decides
relayed() { sed 's/^SlurmctldPort=.*/SlurmctldPort=6820/; /^SlurmctldHost=/d; /^ClusterName/a SlurmctldHost=baton-shadow' /config/slurm.conf >/etc/slurm/relay.conf && is "$(squeue -h -j "$held")" "$(SLURM_CONF=/etc/slurm/relay.conf squeue -h -j "$held")"; }
check "squeue through its relay says the same" relayed
check "no difference is unexplained" is 0 "$(figure baton_shadow_unexplained)"

phase 4 "what slurmctld saved can be read"
preflight() { on_controller baton preflight; code=$?; [ $code = 0 ] || [ $code = 3 ]; }
check "baton preflight finds nothing that forbids it" preflight
imported() {
  on_controller "rm -rf /tmp/copy && cp -a /var/spool/slurmctld /tmp/copy && baton import --state /tmp/copy --json" >/tmp/import.json && jq . /tmp/import.json
}
check "baton import reads a copy" soon imported
counted() { jq -e --argjson n "$2" --arg what "$1" '[.. | objects | .[$what]? // empty | numbers] | max >= $n' /tmp/import.json || { jq . /tmp/import.json; false; }; }
check "it finds the nodes" counted nodes "$(sinfo -h -N -o %N | sort -u | wc -l)"
check "it finds the partitions" counted partitions "$(sinfo -h -o %R | sort -u | wc -l)"
check "the controllers stand by" sh -c "ssh slurm-controller baton status --controller $controllers --json | jq -e '.phase == \"standby\"'"

phase 5 "the cluster moves to Baton"
before=$(settled)
records=$(sacct -a -n -X -P -S now-1day -o JobID,JobName,User | sort)
take_over() { baton takeover --stop "'/scripts/slurmctld stop'" --start "'/scripts/slurmctld start'"; }
check "baton takeover" take_over
sed 's/^/    /' "$log"
check "clients find the controllers by slurm.conf" soon sh -c 'scontrol ping | grep -q "baton-controller is UP"'

phase 6 "the jobs of before are there"
check "squeue says the same as before" is "$before" "$(settled)"
check "sacct says the same as before" is "$records" "$(sacct -a -n -X -P -S now-1day -o JobID,JobName,User | sort)"
if [ "${CONTROLLERS:-1}" != 1 ]; then
  leader() { baton status --json | jq -r '.leader as $id | .members[] | select(.id == $id) | .address | sub(":.*"; "")'; }
  first=$(leader)
  check "power is cut to the leader, $first" touch "/power/$first"
  check "another leads" soon sh -c "ssh slurm-controller baton status --controller $controllers --json | jq -e --arg was '$first' '.leader as \$id | .members[] | select(.id == \$id) | .address | startswith(\$was + \":\") | not'"
  check "squeue still says the same" is "$before" "$(settled)"
  check "the lost one is back" soon sh -c "ssh slurm-controller baton status --controller $controllers --json | jq -e '[.members[] | select(.heard_millis < 3000)] | length == 3'"
fi
check "the long job runs on" job_is "$long" RUNNING
check "the array goes on to its end" soon sh -c "[ \"\$(sacct -n -X -j $array -o State | grep -c COMPLETED)\" = 8 ]"
check "the pipeline comes to its end" soon job_is "${pipeline##* }" COMPLETED
check "GPU and parallel job have ended well" sh -c "[ \"\$(sacct -n -X -j $gpu,$parallel -o State | grep -c COMPLETED)\" = 2 ]"

phase 7 "new jobs"
new=$(submit /jobs/short.sh)
check "sbatch gives the next id" test "$new" -gt "$held"
check "it ends" soon job_is "$new" COMPLETED
check "srun" alice srun -N 2 hostname
check "salloc" alice salloc -n 2 srun hostname
check "scontrol release of a job of before" scontrol release "$held"
check "it ends, too" soon job_is "$held" COMPLETED
check "sacct tells of them" soon sh -c "[ \"\$(sacct -n -X -j $new,$held -o State | grep -c COMPLETED)\" = 2 ]"
if [ -n "${MIXED_RELEASE:-}" ]; then
  check "a node with Slurm $MIXED_RELEASE is in service" soon sh -c '[ "$(sinfo -h -n slurm-node-3 -o %T | head -n 1)" = idle ]'
  there=$(submit -w slurm-node-3 /jobs/short.sh)
  check "a job from here runs there" soon job_is "$there" COMPLETED
  check "squeue and srun of that release" ssh slurm-node-3 'squeue && srun -w slurm-node-3 hostname'
fi

phase 8 "and back to slurmctld"
waiting=$(submit -H /jobs/short.sh)
before=$(settled)
hand_back() { baton handback --stop "'/scripts/slurmctld stop'" --start "'/scripts/slurmctld start'"; }
check "baton handback" hand_back
sed 's/^/    /' "$log"
check "slurmctld answers" soon sh -c 'scontrol ping | grep -q "slurm-controller is UP"'
check "squeue says the same as before" is "$before" "$(settled)"
touch /home/alice/go
check "the long job has run through both moves" soon job_is "$long" COMPLETED
whole() {
  wait $open || return 1
  awk '$2 == "line" && $3 != ++n[$1] { lost++ } $2 == "last" { ends++ } END { exit lost > 0 || ends != 2 }' /home/alice/open.out &&
    awk '$1 == "line" && $2 != ++n { lost++ } END { exit lost > 0 || n == 0 }' "/home/alice/slurm-$long.out"
}
check "neither it nor the open srun lost a line" whole
check "a job that Baton accepted ends under slurmctld" sh -c "scontrol release $waiting"
check "it does" soon job_is "$waiting" COMPLETED

printf '\n'
jq -s --arg release "$(sinfo -V | cut -d ' ' -f 2)" --argjson controllers "${CONTROLLERS:-1}" \
  '{release: $release, controllers: $controllers, passed: map(select(.outcome == "ok")) | length, failed: map(select(.outcome != "ok")) | length,
    seconds: ((map(.milliseconds) | add) / 1000), checks: .}' "$lines" | tee "$results" | jq 'del(.checks)'
jq -e '.failed == 0' "$results" >/dev/null
