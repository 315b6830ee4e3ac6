-- Counts in a global.
count = 0

function slurm_job_submit(job_desc, part_list, submit_uid)
  count = count + 1
  slurm.log_user("submission %d", count)
  return slurm.SUCCESS
end
