#!/usr/bin/env bash
# conf-play.sh CLUSTER_DIR ANSWERS DIRECTORY...: run by conf-compare inside a test cluster.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
top=$(cd "$here/../.." && pwd)
. "$here/../lib/common.sh"
dir=$1 answers=$2
shift 2
conf=$dir/conf/files
own_conf=$SLURM_CONF
export SLURM_CONF=$conf/slurm.conf
cp /etc/hosts "$dir/etc/hosts.own"

# What must be otherwise for a controller to run here: who and where it is, where it writes, whom it connects to
# (there is no database, so no QOS either), and what 22.05 refuses.
replaced='SlurmctldHost|ControlMachine|ControlAddr|BackupController|BackupAddr|SlurmctldAddr|SlurmUser|SlurmdUser'
replaced+='|AuthType|AuthInfo|AuthAltTypes|AuthAltParameters|StateSaveLocation|SlurmctldPidFile|SlurmctldLogFile'
replaced+='|SlurmSchedLogFile|PluginDir|JobCompLoc|FastSchedule|CgroupReleaseAgentDir|TaskAffinity|CredType'

# in_files SED-SCRIPT: edits all that may be part of slurm.conf.
in_files() { find "$conf" -name '*.conf' -exec sed -i -E "$1" {} +; }

put_conf() {
  rm -rf "$conf"
  cp -r "$1" "$conf"
  in_files "s/^[ \t]*($replaced)[ \t]*=.*//I; s/^[ \t]*AccountingStorageType[ \t]*=.*(filetxt|mysql).*//I
    s/max_job_bf=[0-9]*,?//; s/^[ \t]*JobCompType[ \t]*=.*mysql.*//I; /^[ \t]*PartitionName/Is/[ \t]QOS=[^ \t]*//I"
  echo 'function slurm_job_submit() end function slurm_job_modify() end' >"$conf/job_submit.lua"
  cat >>"$SLURM_CONF" <<CONF

SlurmctldHost=login
SlurmUser=slurm
AuthType=auth/munge
StateSaveLocation=$dir/state
SlurmctldPidFile=/run/slurmctld.pid
SlurmctldLogFile=$dir/log/slurmctld.log
SlurmSchedLogFile=$dir/log/sched.log
JobCompLoc=$dir/log/jobcomp.log
CONF
}

# Keys and values of older releases, with which Slurm refuses the whole file.
drop_refused_keys() {
  local said key round
  for ((round = 0; round < 15; round++)); do
    said=$(scontrol show hostnames x 2>&1) || true
    [[ $said =~ (unrecognized key: |Invalid parameter for |fatal: The |fatal: |Bad )([A-Za-z]+) ]] || return 0
    key=${BASH_REMATCH[2]}
    in_files "s/^[ \t]*${key}[ \t]*=.*//I; s/([ \t])$key=[^ \t]*/\1/I"
  done
  say "scontrol does not take $1/slurm.conf: $said"
}

# A slurmctld looks for ten seconds for the address of a host that nobody knows.
know_hosts() {
  local hosts
  hosts=$(find "$conf" -name '*.conf' -exec cat {} + | tr -d '\r' |
    grep -oiE '(^|\s)(NodeName|NodeHostname|NodeAddr|AccountingStorage(Backup)?Host)\s*=[^[:space:]#]+' |
    sed -E 's/.*=//; /^(DEFAULT|[0-9.]+)$/Id' | paste -sd,)
  { cat "$dir/etc/hosts.own"; SLURM_CONF=$own_conf scontrol show hostnames "$hosts" | sort -u | sed 's/^/10.77.1.1 /'; } >/etc/hosts
}

# A slurmctld that keeps accounts begins without slurmdbd where an earlier one saved what is counted.
number() { printf '%b' "\\x$(printf '%02x\\x%02x\\x%02x\\x%02x' $(($1 >> 24)) $(($1 >> 16 & 255)) $(($1 >> 8 & 255)) $(($1 & 255)))"; }
text() { if [ -n "$1" ]; then number $((${#1} + 1)); printf '%s\0' "$1"; else number 0; fi; }
save_tres() {
  local id=0 one name all
  mapfile -t all < <(find "$conf" -name '*.conf' -exec sed -nE 's/^\s*AccountingStorageTRES\s*=\s*([^ \t\r#]*).*/\L\1/Ip' {} + |
    tr , '\n' | grep -vxE 'cpu|mem|energy|node|billing|fs/disk|vmem|pages|' || true)
  all=(cpu mem energy node billing fs/disk vmem pages "${all[@]}")
  printf '\x26\0'; number 0; number "$(date +%s)"; number ${#all[@]}
  for one in "${all[@]}"; do
    id=$((id == 8 ? 1001 : id + 1))
    name=; [[ $one != */* ]] || name=${one#*/}
    number 0; number 0; number 0; number 0; number "$id"; text "$name"; text "${one%%/*}"
  done
  number 0
}

# ask FILE: what the controller that runs now says, a line for each value, those of partitions and nodes with their names.
# It does not matter how soon it finds out that a node is not there.
ask() {
  { scontrol show config; scontrol -ao show partition; scontrol -ao show node; } 2>&1 |
    sed -E "s#$dir#DIR#g; s/\+NOT_RESPONDING//; s/[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:]{8}/TIME/g; s/ +\$//; s/ +([A-Z][A-Za-z]*=)/\n\1/g" |
    awk '/^(PartitionName|NodeName)=/ { thing = $1 " " } NF { print thing $0 }' | sort >"$1"
}

# ask_slurmctld FILE: the answers of one that begins with nothing, or why it ended.
ask_slurmctld() {
  local round pid port
  rm -rf "$dir"/state/*
  cp "$top/importer/src/test/state/22.05/assoc_mgr_state" "$dir/state/"
  save_tres >"$dir/state/last_tres"
  chown slurm: "$dir"/state/*
  slurmctld -D >"$dir/log/slurmctld.out" 2>&1 &
  pid=$!
  port=$(find "$conf" -name '*.conf' -exec sed -nE 's/^\s*SlurmctldPort\s*=\s*([0-9]+).*/\1/Ip' {} + | tail -n 1)
  for ((round = 0; round < 600; round++)); do
    sleep 0.1
    # scontrol waits for seconds where nobody listens yet.
    ! (exec 7<>"/dev/tcp/login/${port:-6817}") 2>/dev/null || break
    kill -0 $pid 2>/dev/null || break
  done
  if kill -0 $pid 2>/dev/null; then ask "$1"; else { grep -aE "fatal|error" "$dir/log/slurmctld.out" || true; } | tail -n 3 >"$1"; fi
  kill -KILL $pid 2>/dev/null || true
  wait $pid 2>/dev/null || true
}

# Baton's controllers are one process, which is told of each slurm.conf in turn.
begin_baton() {
  install -d -o slurm "$dir/data"
  coproc BATON { run_test_class controller baton.controller.main.ControllersInTurn 22.05.8 "$dir/data" 2>"$dir/log/baton.out"; }
}
ask_baton() {
  local said
  echo "$SLURM_CONF" >&"${BATON[1]}"
  while read -r said <&"${BATON[0]}"; do
    case $said in
      ready) ask "$1"; echo >&"${BATON[1]}" ;;
      refused*) echo "$said" >"$1"; return ;;
      ended) return ;;
    esac
  done
  die "Baton ended: $(tail -n 5 "$dir/log/baton.out")"
}

begin_baton
for directory in "$@"; do
  file=${directory%/}
  file=${file##*/}
  put_conf "$directory"
  drop_refused_keys "$directory"
  know_hosts
  [ -e "$answers/$file" ] || ask_slurmctld "$answers/$file"
  ask_baton "$dir/out/answer"
  diff "$answers/$file" "$dir/out/answer" | sed -n "s/^< /$file\tslurmctld\t/p; s/^> /$file\tbaton\t/p" || true
done
