# shellcheck shell=bash
# Sourced by bin/differential and `side`, after cluster-conf.sh: the slurm.conf of a session.

# session_settings <SESSION: sets `settings` to the lines that a test cluster does not have by default: three nodes and three
# partitions, unless the session's conf lines say otherwise. A key without a value removes its default.
session_settings() {
  local line own
  mapfile -t own < <(sed -n 's/^conf //p')
  settings=()
  # Fast where Slurm waits for its own sake; ids that nothing else looks like.
  for line in FirstJobId=7001 KillWait=2 DefMemPerCPU=100 MinJobAge=3600 PriorityType=priority/basic \
    SchedulerParameters=bf_interval=1,sched_interval=1,sched_min_interval=100000; do
    [[ " ${own[*]} " = *" ${line%%=*}= "* ]] || settings+=("$line")
  done
  for line in "${own[@]}"; do [[ $line =~ ^[A-Za-z]+=$ ]] || settings+=("$line"); done
  has_key NodeName "${own[@]}" || settings+=(
    'NodeName=n1 NodeHostname=n1 Port=6821 Sockets=2 CoresPerSocket=2 RealMemory=4000 Feature=fast,ssd Weight=3'
    'NodeName=n[2-3] NodeHostname=n[2-3] Port=[6822-6823] CPUs=4 RealMemory=2000 Feature=slow Weight=5')
  has_key PartitionName "${own[@]}" || settings+=(
    'PartitionName=main Nodes=ALL Default=YES DefaultTime=2:00:00 MaxTime=INFINITE State=UP'
    'PartitionName=short Nodes=n1 MaxTime=10 DefaultTime=5 MaxNodes=1 PriorityTier=2 State=UP'
    'PartitionName=alices Nodes=n[2-3] AllowGroups=alice OverSubscribe=FORCE:2 DefMemPerCPU=50 DefaultTime=1:00:00 State=UP')
}
