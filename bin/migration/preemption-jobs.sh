# shellcheck shell=bash
# Sourced by `preemption` and `sharing`: jobs that log when their processes run, and checks of those logs.
# A run is named JOB.RESTARTS, with a + on its second node. The functions use the caller's home, and moving-jobs.sh.
# shellcheck disable=SC2154

declare -A ids

prepare_beats() {
  install -d -o 2001 -g 2001 "$home/beats"
  cat >"$home/beat" <<'X'
#!/bin/bash
# Logs the time and its node until it is told to end. It survives SIGTERM, and so uses all of a grace time.
run=$SLURM_JOB_NAME.${SLURM_RESTART_COUNT:-0}
[ "$SLURM_PROCID" = 0 ] || run+=+
trap 'echo "$run" >>warned' TERM
echo "$run" >>started
exec 9<> <(:) # sleeps without a fork
while [ ! -e go ] && [ ! -e "go.$SLURM_JOB_NAME" ]; do
  echo "$EPOCHSECONDS $SLURMD_NODENAME $run" >>"beats/$run"
  read -rt 0.2 -u 9
done
echo "$run" >>finished
X
  chmod 755 "$home/beat"
}

# submit NAME PARTITION NODE [OPTION...]: the work is a step, because only steps are warned of a preemption.
submit() {
  local work='srun ./beat'
  [ "$2" != slices ] || work=./beat # in a job that starts suspended, srun would retry only after a minute
  [[ " $* " != *' : '* ]] || work='srun ./beat : ./beat'
  ids[$1]=$(batch -J "$1" -p "$2" -w "$3" -t 120 --wrap "$work" "${@:4}")
}
finish() { touch "$home/go.$1"; }
field() { client root env SLURM_TIME_FORMAT=%s squeue -h -t all -j "${ids[$1]}" -O "$2" | awk 'NR == 1 { print $1 }'; }
last_beat() { tail -n 1 "$home/beats/$1" | cut -d ' ' -f 1; }
words() { sort "$@" | paste -sd ' '; }

# active NODE: the runs whose processes have worked there in this second or the last.
active() { find "$home/beats" -type f -exec tail -qn 1 {} + | awk -v node="$1" -v now="$EPOCHSECONDS" '$2 == node && $1 >= now - 1 { print $3 }' | words; }

# eventually WHAT EXPECTED COMMAND...: waits until the command prints that. Later steps depend on it, so a failure ends the drill.
eventually() {
  local deadline=$((SECONDS + 90)) actual
  until actual=$("${@:3}") && [ "$actual" = "$2" ] || [ $SECONDS -ge $deadline ]; do sleep 0.5; done
  same "$1" "$2" "$actual"
  [ "$actual" = "$2" ] || { client root squeue -t all; exit 1; }
}
runs() { eventually "  $1 runs ${2:-nothing}" "$2" active "$1"; }

# overlaps SECONDS NODES: where two runs worked on one of these nodes (a pattern) for longer than that.
overlaps() {
  sort -u "$home"/beats/* | awk -v most="$1" -v nodes="$2" '
    $2 ~ nodes && ++count[$2, $1] == 2 && (streak[$2, $1] = streak[$2, $1 - 1] + 1) == most + 1'
}
