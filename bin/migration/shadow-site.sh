# shellcheck shell=bash
# Sourced by `shadow-check --site`: a cluster as many sites have it, with slurmdbd, accounts, limits, fair share, GPUs, licences and
# reservations, and with more jobs than its nodes can take. Twice slurm.conf changes, once slurmctld is restarted, and now and then
# somebody runs sacctmgr; the first four minutes have some of each. It uses the caller's cluster, name, dir, release, run, ask and submit.
# shellcheck disable=SC2154,SC2016,SC2034  # the caller's, what jobs' shells expand, what the caller uses

# Its jobs take seconds where a site's take hours, so slurmctld's scheduler intervals are shortened too.
# That also shortens the time that a backfill cycle may take, and fills its table sooner: it is given room for the whole queue.
site_scheduler=bf_interval=1,bf_resolution=1,bf_continue,batch_sched_delay=0,sched_min_interval=0
site_scheduler+=,bf_max_time=30,bf_max_job_test=3000,bf_node_space_size=6000
site_settings=(
  --gres 'Name=gpu File=gpu[0-1]'
  --set GresTypes=gpu --set Licenses=matlab:4,fluent:2 --set PriorityType=priority/multifactor
  --set PriorityWeightAge=1000 --set PriorityWeightFairshare=5000 --set PriorityWeightQOS=3000 --set PriorityWeightJobSize=500
  --set PriorityDecayHalfLife=1-0 --set PriorityCalcPeriod=1 --set AccountingStorageType=accounting_storage/slurmdbd
  --set AccountingStorageHost=login --set AccountingStorageEnforce=associations,limits,qos --set AccountingStorageTRES=gres/gpu
  --set JobAcctGatherType=jobacct_gather/linux --set "SchedulerParameters=$site_scheduler"
  --set 'NodeName=n1 Port=6821 CPUs=4 RealMemory=4000 Feature=fast'
  --set 'NodeName=n2 Port=6822 CPUs=4 RealMemory=4000 Feature=slow'
  --set 'NodeName=n[3-4] Port=[6823-6824] CPUs=4 RealMemory=4000 Gres=gpu:2 Feature=fast Weight=10'
  --set 'PartitionName=main Nodes=n[1-4] Default=YES MaxTime=1-0 DefaultTime=10 State=UP'
  --set 'PartitionName=debug Nodes=n1 MaxTime=5 DefaultTime=2 PriorityTier=10 QOS=debug State=UP'
  --set 'PartitionName=gpu Nodes=n[3-4] MaxTime=1-0 DefaultTime=10 State=UP'
  --set 'PartitionName=long Nodes=n[1-2] MaxTime=INFINITE DefaultTime=30 AllowAccounts=physics State=UP'
)

account() { run root sacctmgr -i "$@" >/dev/null; }

prepare_site() {
  local user
  start_database
  start_slurmdbd
  account add qos high,low,debug # slurm.conf names one of them
  cluster start "$name" controller "$release"
  await_registered
  account add account physics,chemistry Description=site Organization=site
  account modify account chemistry set GrpTRES=cpu=10 Fairshare=2
  account modify qos high set Priority=100 MaxJobsPerUser=3
  account modify qos low set Priority=1 MaxTRESPerUser=cpu=6
  account modify qos debug set MaxSubmitJobsPerUser=4 Flags=DenyOnLimit
  for user in alice bob; do
    account add user "$user" Account=physics DefaultAccount=physics
    account add user "$user" Account=chemistry
    account modify user "$user" set QOS=normal,high,low,debug
  done
  cluster stop "$name" controller # which saves accounts then, and else every five minutes
  cluster start "$name" controller "$release"
}

prepare_reservations() {
  run root scontrol create reservation ReservationName=course Users=alice Nodes=n2 StartTime=now+3minutes Duration=5 >/dev/null
  run root scontrol create reservation ReservationName=upkeep Users=root Nodes=n4 StartTime=now+20minutes Duration=10 Flags=MAINT >/dev/null
}

# Some 25 jobs a minute, of 24 shapes, for 3 to 60 s each.
site_user() {
  local shapes=(
    '-n 1' '-n 2' '-n 4' '-N 2 -n 4' '-n 1 --mem=2000' '-n 1 -A chemistry' '-n 3 -A chemistry' '-n 1 --qos=high' '-n 2 --qos=low'
    '-p gpu --gres=gpu:1' '-p gpu --gres=gpu:2 -n 2' '-p debug' '-p long -A physics -t 30' '-L matlab' '-L matlab:2 -n 2' '-L fluent -n 1'
    '-C fast -n 2' '-C slow' '--exclusive' '-a 1-4' '-a 1-6%2 -n 2' '-N 1-2 -n 3' '--nice=100 -n 4' '-p main,long -n 1'
  )
  local round=0 shape who
  while :; do
    shape=${shapes[round * 7 % ${#shapes[@]}]}
    who=alice
    [ $((round % 3)) != 0 ] || who=bob
    # shellcheck disable=SC2086  # several words
    run "$who" sbatch -o /dev/null -t $((2 + round % 9)) $shape --wrap "sleep $((3 + round * 11 % 57))" || true # limits refuse some
    [ $((round % 40)) != 20 ] || submit --reservation=course -n 1 --wrap 'sleep 20' || true
    round=$((round + 1))
    sleep 2
  done
}

# Requests through the relay that accounts and limits decide.
site_changes() {
  local job
  ask bob sbatch --test-only -p gpu --gres=gpu:1 --wrap hostname
  ask bob sbatch -o /dev/null -A nowhere --wrap hostname
  ask bob sbatch -o /dev/null -J barred -p long -A chemistry --wrap hostname
  # It is accepted and can never run. Left in the queue, hundreds of these get nodes reserved by slurmctld's backfill.
  run bob scancel -n barred || true
  ask alice sbatch -o /dev/null -H -J relayed -A chemistry --qos=low --wrap hostname
  job=$(run alice squeue -h -n relayed -t PD -o %A | tail -n 1) || true
  [ -z "$job" ] || ask alice scancel "$job"
}

# What administrators do meanwhile; the caller calls it each minute with its number.
site_events() {
  case $1 in
    1) account modify user bob set MaxJobs=6 ;;
    2) sed -i 's/^Licenses=.*/Licenses=matlab:5,fluent:2/' "$dir/conf/slurm.conf"; run root scontrol reconfigure ;;
    3) cluster stop "$name" controller; cluster start "$name" controller "$release" ;;
    4) account modify qos low set MaxTRESPerUser=cpu=8 ;;
    8) run root sh -c 'squeue -h -t R -o %i | head -n 1 | xargs -r scontrol requeue' || true ;; # it may just have ended
    14) sed -i 's/^PriorityWeightAge=.*/PriorityWeightAge=2000/' "$dir/conf/slurm.conf"; run root scontrol reconfigure ;;
    17) account modify account chemistry set GrpTRES=cpu=12 ;;
  esac
}
