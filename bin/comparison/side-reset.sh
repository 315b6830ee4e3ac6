# shellcheck shell=bash
# Sourced by `side`: returns a cluster to its first state, which is much cheaper than starting a new one.
# Ended jobs and past usage remain. Whatever else the grammar can change must be undone here.
# shellcheck disable=SC2154,SC2016  # the caller's variables; those of inner shells

reset_cluster() {
  local played user
  played=$(cat)
  require_controller
  if [[ $played = *'event '* ]]; then
    for user in alice bob coordinator operator; do [[ $played != *"user $user"* ]] || event_user $user back; done
    ! has_accounting || { event_database writable; event_slurmdbd start; }
  fi
  [[ $played != *'event silence'* ]] || end_silences
  rm -f "$dir"/run/*.stalled
  [[ $played != *fail-* ]] || rm -f "$dir"/out/fail-*
  [[ $played != *scrontab* ]] || quietly 'for user in alice bob; do scrontab -u $user -r; done'
  [[ $played != *strigger* ]] || quietly 'strigger --clear --user=slurm'
  # After a restart, priority/basic counts down from the lowest priority of any job that is not held.
  [[ $played != *Nice=* ]] || quietly 'scontrol hold "$(squeue -a -h -o %A | paste -sd,)"'
  within 60 cancel_all || die "jobs do not end with ${controller##*/}: $(as_root squeue -a)"
  [[ $played != *Reservation* ]] || quietly 'for name in one two; do scontrol delete ReservationName=$name; done'
  [[ $played != *'create NodeName'* ]] || quietly 'for node in d1 d2; do scontrol delete NodeName=$node; done'
  if [[ $played = *'event join n0'* ]]; then
    [ ! -e "$dir/run/n0.pid" ] || cluster stop "$name" n0
    quietly 'scontrol delete NodeName=n0'
  fi
  [[ $played != *CpuBind=none* ]] || quietly 'scontrol update NodeName=n1,n2,n3 CpuBind=off'
  [[ $played != *' Instance'* ]] || quietly 'scontrol update NodeName=n1,n2,n3 InstanceId= InstanceType='
  [[ $played != *AdminLevel* ]] || quietly 'sacctmgr -i modify user operator set AdminLevel=Operator'
  [[ $played != *sacctmgr* ]] || reset_accounting
  # slurmctld counts an exclusive job on the nodes that it has given up or lost, until it reconfigures.
  # Under select/linear, it also counts the memory of a resumed job's nodes after that job's end.
  if [[ $played =~ PartitionName|SuspendExc|event\ (set|user)|NumNodes=|NodeList=|--no-kill ]] ||
    { [[ $played = *'scontrol resume'* ]] && grep -q '^SelectType=select/linear' "$dir/conf/slurm.conf"; }; then
    cp "$dir/conf/slurm.conf.original" "$dir/conf/slurm.conf"
    event_reconfigure
  fi
  # Before 23.11, a reconfiguration counts a suspended job twice, and its nodes then never reboot.
  # Only a start counts anew.
  if ! is_at_least "$release" 23.11 && [[ $played =~ reconfigure|event\ set ]] &&
    { [[ $played = *'scontrol suspend'* ]] || grep -q '^PreemptMode=.*GANG' "$dir/conf/slurm.conf"; }; then
    event_restart controller
  fi
  # On 22.05 under select/linear, a restart gives each node of a job the GPU types of its other nodes.
  if [[ $release = 22.05 && $played = *'event restart controller'* ]] && grep -q '^GresTypes=' "$dir/conf/slurm.conf" &&
    grep -q '^SelectType=select/linear' "$dir/conf/slurm.conf"; then
    event_restart controller
  fi
  # slurmctld leaves an MCS label on the nodes that a job gives up, until they go down.
  if [[ $played =~ NumNodes=|\ NodeList= ]] && grep -q '^MCSPlugin=' "$dir/conf/slurm.conf"; then
    quietly 'scontrol update NodeName=ALL State=DOWN Reason=reset'
    reset_nodes
  fi
  if has_power_switches; then
    reset_power
  elif [[ $played =~ NodeName|reboot|fail-|event ]]; then
    reset_nodes
  fi
}

# quietly SCRIPT: for commands that fail when there is nothing to undo.
quietly() { as_root sh -c "$1" >/dev/null 2>&1 || true; }

# A session may have ended at any step. Only a registration surely ends the runs that a node has kept,
# and a thawed slurmd sends none.
end_silences() {
  local node
  for node in $(sed -n 's/^event silence \(n[0-9]*\) .*/\1/p' <<<"$played" | sort -u); do
    [ "$(silence_of "$node")" != freeze ] || event_silence "$node" kill
    if [ -n "$(silence_of "$node")" ]; then event_revive "$node"; else event_restart "$node"; fi
  done
}

cancel_all() { as_root sh -c 'jobs=$(squeue -a -h -o %F) || exit; [ -z "$jobs" ] || { scancel -f $jobs 2>/dev/null; false; }'; }

# The value -1 clears a limit. slurmctld takes it for an endless GraceTime, though, and an older
# one for the highest priority of a QOS.
reset_accounting() {
  local limit='sacctmgr -i (modify .* set (Max|Min|Grp|Fair|Priority|Flags|UsageFactor|LimitFactor)\S*)=\S+$' commands
  commands=$(sed -nE "s/^\\S+ $limit/\\1=-1/p" <<<"$played" | sed -E 's/^(modify qos .* Priority)=-1$/\1=0/')
  [[ ! $played =~ set\ (Preempt|GraceTime) ]] ||
    commands+=$'\nmodify qos high set Preempt=\nmodify qos normal set PreemptMode=cluster GraceTime=0 PreemptExemptTime=-1'
  [[ $played != *' resource '* ]] || commands+=$'\ndelete resource Name=nastran'
  [[ $played != *WCKeys=* ]] || commands+=$'\ndelete user alice WCKeys=key'
  quietly 'sacctmgr -i' <<<"$commands"$'\nexit'
  if grep -vE "$limit" <<<"$played" | grep sacctmgr >/dev/null; then
    within 30 as_root programs/accounts || die "cannot restore the accounts"
  fi
}

reset_nodes() {
  local nodes rest features weight modes='' mode=''
  [ ! -e "$dir/conf/$release/helpers.conf" ] || modes=plain,turbo, mode=plain,
  while read -r nodes rest; do
    [[ $nodes = NodeName=* ]] || continue
    features='' weight=1
    [[ ! $rest =~ Features?=([^ ]+) ]] || features=${BASH_REMATCH[1]}
    [[ ! $rest =~ Weight=([0-9]+) ]] || weight=${BASH_REMATCH[1]}
    quietly "scontrol update '$nodes' AvailableFeatures=$modes$features ActiveFeatures=$mode$features Weight=$weight Comment= Extra=" </dev/null
  done <"$dir/conf/slurm.conf"
  quietly 'for node in $(sinfo -a -h -o %n); do scontrol update NodeName=$node State=RESUME; done'
  within 30 all_nodes_idle || die "nodes do not become idle with ${controller##*/}: $(as_root sinfo -a -N)"
  ! is_at_least "$release" 23.11 || is_at_least "$release" 25.11 || has_accounting || clear_node_reasons
}

# Without accounting, 23.11 to 25.05 keep a node's reason and its author until a job starts there.
# The site's own partitions may refuse that job.
clear_node_reasons() {
  local nodes
  nodes=$(as_root sinfo -a -h -N -o '%N %u' | awk '$2 != "Unknown" { print $1 }' | sort -u | paste -sd' ')
  [ -n "$nodes" ] || return 0
  quietly "scontrol create PartitionName=reset Nodes=ALL DisableRootJobs=NO
    for node in $nodes; do salloc --no-shell --immediate=5 --partition=reset --mem=1 --nodelist=\$node; done"
  within 60 cancel_all || die "jobs do not end with ${controller##*/}: $(as_root squeue -a)"
  quietly 'scontrol delete PartitionName=reset'
}

all_nodes_idle() { [[ ! $(as_root sinfo -a -h -o %T) =~ down|drain|fail|unk|\* ]]; }
