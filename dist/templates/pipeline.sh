#!/bin/bash
# bash pipeline.sh: submits three stages. If one fails, those behind it are cancelled.
# shellcheck disable=SC2016  # expanded by the jobs
set -euo pipefail
submit() { sbatch --parsable --time=10 --kill-on-invalid-dep=yes "$@" | cut -d';' -f1; }

split=$(submit -J split --wrap 'seq 1000 | split -n r/4 -d -a 1 - part-')
filter=$(submit -J filter -d "afterok:$split" --array=0-3 --wrap 'sed -n /7/p part-$SLURM_ARRAY_TASK_ID >kept-$SLURM_ARRAY_TASK_ID')
merge=$(submit -J merge -d "afterok:$filter" --wrap 'sort -n kept-[0-3] >result')
echo "jobs $split $filter $merge"
