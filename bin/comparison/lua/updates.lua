-- Lets users shorten their jobs, but not move them.
function slurm_job_submit(job_desc, part_list, submit_uid)
  return slurm.SUCCESS
end

function slurm_job_modify(job_desc, job_rec, part_list, modify_uid)
  if modify_uid ~= 0 and job_desc.partition then
    slurm.log_user("%s stays in %s", job_rec.name, job_rec.partition)
    return slurm.ESLURM_ACCESS_DENIED
  end
  if job_desc.time_limit ~= slurm.NO_VAL then
    job_desc.comment = string.format("%d minutes, were %d", job_desc.time_limit, job_rec.time_limit)
  end
  return slurm.SUCCESS
end
