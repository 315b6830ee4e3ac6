# shellcheck shell=bash
# Sourced by shadow-check: what users and administrators do to the cluster meanwhile. It uses the caller's
# function run USER COMMAND..., a client that speaks to slurmctld itself.
# shellcheck disable=SC2016  # the jobs' own variables

submit() { run alice sbatch --parsable -o /dev/null "$@"; }

# Jobs of every kind that stand for as long as the check takes.
standing_jobs() {
  local first waits
  first=$(submit -J one -t 60 -n 1 --mem=100 --comment 'one task' --wrap 'srun sleep 3000')
  submit -J two -N 2 -n 3 -t 1-0 --mail-type=END --wrap 'srun -n 3 sleep 3000 & srun --overlap -n 1 sleep 3000; wait'
  submit -J suspended -n 1 -t 90 --wrap 'sleep 3000'
  submit -J array -a '1-6%2' -t 30 --wrap 'sleep $((SLURM_ARRAY_TASK_ID < 3 ? 2 : 3000))'
  run alice sbatch -o /dev/null -J het -t 20 -n 1 : -n 1 --wrap 'sleep 3000'
  submit -J held -H --wrap hostname
  submit -J later --begin=now+1day --deadline=now+3days -t 30 --time-min=10 --wrap hostname
  submit -J dependent -d "afterok:$first" --wrap hostname
  submit -J large -N 3 --exclusive -t 60 --wrap hostname
  submit -J features -n 4 --mem-per-cpu=200 -C 'slow|fast' --wrap hostname
  submit -J down -p off --wrap hostname
  submit -J several -p main,short --nice=5 --requeue --signal=B:USR1@30 --open-mode=append -D /tmp --wrap hostname
  submit -J waitsarray -a '1,3,5-20:3' --begin=now+1day --wrap hostname
  submit -J shape --sockets-per-node=1 --cores-per-socket=1 --threads-per-core=1 -n 2 --begin=now+1day --wrap hostname
  waits=$(submit -J heldbyroot --begin=now+2hours --wrap hostname)
  run root scontrol hold "$waits"
  submit -J failed --wrap 'exit 3'
  sleep 4
  run root scontrol suspend "$(run root squeue -h -n suspended -o %A)"
  run root scontrol update NodeName=n4 State=DRAIN Reason='fan broken'
  run root scontrol update PartitionName=short MaxTime=20 PriorityTier=3
}

# Jobs that come and go; one round takes a few seconds.
passing_jobs() {
  local job
  submit -J quick -t 5 --wrap hostname
  submit -J steps -t 5 -n 2 --wrap 'srun sleep 2; srun hostname'
  job=$(submit -J cancelled -t 5 --wrap 'sleep 300')
  run bob sbatch -o /dev/null -J other -t 5 -n 1 --wrap 'sleep 5'
  sleep 3
  run alice scancel "$job"
}

# Questions of real clients; ask USER COMMAND... goes through the relay.
questions() {
  ask alice squeue
  ask alice squeue -t all -o '%i|%j|%T|%r|%M|%l|%D|%R|%Q|%f'
  ask bob squeue -u alice
  ask alice squeue -s
  ask root squeue --json
  ask alice squeue --start
  ask alice sinfo
  ask alice sinfo -N -l
  ask root sinfo -R
  ask root sinfo --json
  ask alice scontrol show job
  ask root scontrol -d show job 1
  ask alice scontrol show job 99999
  ask alice scontrol show node
  ask alice scontrol show node n1
  ask alice scontrol show partition
  ask alice scontrol show step
  ask alice scontrol show config
  ask alice scontrol show licenses
  ask alice scontrol show reservation
  ask alice scontrol ping
  ask alice scontrol write batch_script 1 -
  ask alice sprio
  ask alice sshare -l
}

# What changes the cluster through the relay: the answers tell whether it was allowed.
changes() {
  local job
  ask alice sbatch -o /dev/null -J relayed -t 5 --wrap 'srun hostname'
  ask alice sbatch -o /dev/null -p nowhere --wrap hostname
  ask alice sbatch -o /dev/null -N 9 --wrap hostname
  ask alice srun -t 5 -J direct hostname
  ask alice salloc -t 5 -J allocated true
  job=$(submit -J changed -H --wrap hostname)
  ask bob scancel "$job"
  ask alice scontrol update "jobid=$job" TimeLimit=7 Comment=changed
  ask alice scontrol release "$job"
  ask alice scancel "$job"
  ask alice scontrol update NodeName=n1 State=DRAIN Reason=mine
  ask root scontrol update NodeName=n4 Comment=seen
}
