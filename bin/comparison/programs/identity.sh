# shellcheck shell=bash disable=SC2034
# For scripts and tasks to source: sets job to the id that squeue shows, and part to script or step.
job=$SLURM_JOB_ID part=script
[ -z "${SLURM_ARRAY_JOB_ID:-}" ] || job=${SLURM_ARRAY_JOB_ID}_$SLURM_ARRAY_TASK_ID
[ "${SLURM_STEP_ID:--5}" = -5 ] || part=step
