#!/bin/bash
#SBATCH --job-name=sweep
#SBATCH --array=0-3%2
#SBATCH --gres=gpu:1
#SBATCH --time=30
#SBATCH --output=sweep-%A_%a.out
# sbatch gpu-array.sh: one task for each value, two at a time, each with its own GPU.
set -euo pipefail
rates=(0.1 0.03 0.01 0.003)
echo "learning rate ${rates[SLURM_ARRAY_TASK_ID]} on GPU $CUDA_VISIBLE_DEVICES"
