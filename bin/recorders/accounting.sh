# shellcheck shell=bash
# Sourced by recorders/scenario.sh: what slurmctld, slurmdbd and sacctmgr say to each other.
# shellcheck disable=SC2154,SC2016

phase_accounting() {
  start_accounting
  fill_accounting
  accounted_jobs
  accounted_cluster
  accounted_federation
  accounting_interrupted
}

start_accounting() {
  ensure_slurmdbd "$release"
  "$cluster" create "$name" --nodes 2 --cpus 4 --owner $$ --set KillWait=2 --set DefMemPerCPU=100 --set Licenses=matlab:4 \
    --set AccountingStorageType=accounting_storage/slurmdbd --set AccountingStorageHost=login \
    --set AccountingStorageEnforce=associations,limits,qos --set AccountingStorageTRES=license/matlab \
    --set AccountingStoreFlags=job_comment,job_env,job_script --set JobAcctGatherType=jobacct_gather/linux \
    --set TrackWCKey=yes --set PriorityType=priority/multifactor --set MinJobAge=3600
  start_database
  begin_capture "$dir/accounting.pcap"
  start_slurmdbd
  mark accounting-start "slurmctld starts, which slurmdbd does not know"
  "$cluster" start "$name" controller "$release"
  await_registered
  sleep 2
}

fill_accounting() {
  step accounting-account root sacctmgr -i add account physics,chemistry Organization=science Description=heavy GrpTRES=cpu=6
  step accounting-user root sacctmgr -i add user alice Account=physics,chemistry DefaultAccount=physics WCKeys=blue
  step accounting-qos root sacctmgr -i add qos narrow,urgent set MaxJobsPerUser=5 Priority=10 GrpTRESMins=cpu=1000
  step accounting-user-qos root sacctmgr -i modify user alice set QOS+=narrow,urgent MaxJobs=9
  step accounting-coordinator root sacctmgr -i add coordinator Account=physics Names=alice
  step accounting-wckey root sacctmgr -i modify user alice set DefaultWCKey=blue
  step accounting-resource root sacctmgr -i add resource Name=flex Server=licences Count=100 Type=License \
    Cluster="${name//[^a-z0-9]/}" PercentAllowed=50
  mark accounting-nodes "two slurmd register"
  "$cluster" start "$name" n1 "$release"
  "$cluster" start "$name" n2 "$release"
  "$cluster" await "$name"
  sleep 2
}

accounted_jobs() {
  step accounting-batch alice sbatch -J batch --comment=why -L matlab:1 --qos=urgent --wckey=blue --wrap 'srun hostname; srun -n 1 sleep 1'
  step accounting-array alice sbatch -J array -a 1-3%1 --mem=10 --wrap 'exit 3'
  step accounting-het alice sbatch -J het -n 1 : -n 1 --wrap hostname
  step accounting-srun alice srun -N 2 -J two hostname
  submit accounting-suspended -J suspended -t 10 --wrap 'srun sleep 100'
  await_running "$job"
  step accounting-suspend root scontrol suspend "$job"
  step accounting-resume root scontrol resume "$job"
  step accounting-requeue root scontrol requeue "$job"
  step accounting-cancel alice scancel "$job"
  step accounting-modify-job root sacctmgr -i modify job where JobID="$job" set Comment=changed
  sleep 3
}

await_running() {
  local round
  for ((round = 0; round < 40; round++)); do
    step accounting-await alice squeue -h -o %T -j "$1"
    [ "$last" != RUNNING ] || return 0
    sleep 0.5
  done
  die "job $1 does not run"
}

accounted_cluster() {
  step accounting-reservation root scontrol create reservation ReservationName=course StartTime=now+1hour Duration=60 Nodes=n2 Users=alice
  step accounting-update-reservation root scontrol update ReservationName=course Duration=90
  step accounting-delete-reservation root scontrol delete ReservationName=course
  step accounting-down root scontrol update NodeName=n2 State=DOWN Reason='fan broken'
  sleep 1
  step accounting-events root sacctmgr -n show event
  step accounting-up root scontrol update NodeName=n2 State=RESUME
  step accounting-usage root sacctmgr -i modify account physics set RawUsage=0
  step accounting-qos-usage root sacctmgr -i modify qos urgent set RawUsage=0
  step accounting-kept alice scontrol show assoc_mgr
  step accounting-remove-account root sacctmgr -i delete user alice Account=chemistry
  step accounting-remove-qos root sacctmgr -i delete qos narrow
  sleep 1
}

accounted_federation() {
  step accounting-federation root sacctmgr -i add federation union Clusters="${name//[^a-z0-9]/}"
  sleep 2
  step accounting-leave-federation root sacctmgr -i modify federation union set Clusters-="${name//[^a-z0-9]/}"
  sleep 2
}

# What waits while slurmdbd is away is sent in one message when it is back.
accounting_interrupted() {
  mark accounting-away "slurmdbd stops; jobs run meanwhile"
  stop_slurmdbd
  submit accounting-unaccounted -J unaccounted --wrap 'srun hostname'
  sleep 3
  : >"$("$cluster" dir "$name")/log/slurmdbd.log"
  mark accounting-back "slurmdbd starts again"
  start_slurmdbd
  sleep 12
  mark accounting-stop "slurmctld stops"
  "$cluster" stop "$name" controller
  mark accounting-cold "slurmctld -c"
  "$cluster" start "$name" controller "$release" -c
  sleep 5
}
