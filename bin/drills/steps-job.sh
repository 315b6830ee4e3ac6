#!/bin/bash
# steps-job.sh KIND...: alice's part of drills/steps. It runs short steps of each kind, one after the other and the kinds
# side by side, until the file "stop" is there. Then it keeps its job until "end" is there, so that steps that stay can be seen.

# one KIND TASKS COMMAND...: a line in "results" tells its name, tasks, start, end and exit code.
one() {
  local id=$1.$BASHPID.$((++number)) tasks=$2 begun=$EPOCHREALTIME
  shift 2
  STEP=$id "$@" 2>"said/$id" </dev/null
  echo "$id $tasks $begun $EPOCHREALTIME $?" >>results
}

steps_of() {
  until [ -e stop ]; do
    case $1 in
      plain) one "$1" 1 srun ./task ;;
      exact) one "$1" 1 srun --exact -N1 -n1 ./task ;;
      exclusive) one "$1" 1 srun --exclusive -n1 ./task ;;
      overlap) one "$1" 1 srun --overlap ./task ;;
      wide) one "$1" 2 srun -N2 ./task ;;
      het) one "$1" 2 srun ./task : ./task ;;
      srun) one "$1" 1 srun -J srun -n1 ./task ;;
      salloc) one "$1" 1 salloc -J salloc -n1 srun ./task ;;
    esac
  done
}

for kind in "$@"; do steps_of "$kind" & done
wait
echo "$*" >>stopped
until [ -e end ]; do sleep 1; done
