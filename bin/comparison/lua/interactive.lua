-- Limits interactive jobs, which have no script.
function slurm_job_submit(job_desc, part_list, submit_uid)
  if job_desc.script == nil or job_desc.script == "" then
    job_desc.time_limit = 7
    slurm.log_user("interactive jobs end after 7 minutes")
    if job_desc.min_nodes ~= slurm.NO_VAL and job_desc.min_nodes > 1 then
      return slurm.ESLURM_INVALID_NODE_COUNT
    end
  end
  return slurm.SUCCESS
end
