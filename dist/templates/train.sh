#!/bin/bash
#SBATCH --job-name=train
#SBATCH --gres=gpu:1
#SBATCH --time=04:00:00
#SBATCH --signal=USR1@120
#SBATCH --requeue
#SBATCH --open-mode=append
# sbatch train.sh [EPOCHS]: training that may take longer than the time limit.
# Two minutes before the limit, train.py gets SIGUSR1 and stops at its next checkpoint. The job is then requeued.
status=0
srun python3 -u train.py "checkpoint-$SLURM_JOB_ID.json" "${1:-100}" || status=$?
[ "$status" = 75 ] || exit "$status"
scontrol requeue "$SLURM_JOB_ID"
