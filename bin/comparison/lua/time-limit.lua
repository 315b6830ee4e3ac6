-- Requires a time limit, and caps it.
function slurm_job_submit(job_desc, part_list, submit_uid)
  if job_desc.time_limit == slurm.NO_VAL then
    slurm.log_user("Give a time limit.")
    slurm.log_user("See the site's manual.")
    return slurm.ESLURM_MISSING_TIME_LIMIT
  end
  job_desc.time_limit = math.min(job_desc.time_limit, slurm.time_str2mins("1-12") + 0.9)
  slurm.log_user("%d %d", slurm.time_str2mins("UNLIMITED"), slurm.time_str2mins("soon"))
  return slurm.SUCCESS
end
