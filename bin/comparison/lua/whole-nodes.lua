-- Gives jobs on several nodes whole nodes of one kind.
function slurm_job_submit(job_desc, part_list, submit_uid)
  if job_desc.min_nodes ~= slurm.NO_VAL and job_desc.min_nodes > 1 then
    job_desc.shared = slurm.JOB_SHARED_NONE
    job_desc.max_nodes = job_desc.min_nodes
    job_desc.features = job_desc.features or "slow"
    job_desc.exc_nodes = "n1"
    job_desc.requeue = 0
  end
  return slurm.SUCCESS
end
