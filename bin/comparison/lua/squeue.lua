-- Limits the jobs of a user by asking squeue.
function slurm_job_submit(job_desc, part_list, submit_uid)
  local pipe = io.popen("squeue -h -o %i -n limited -u " .. job_desc.user_name)
  local jobs = 0
  for _ in pipe:lines() do
    jobs = jobs + 1
  end
  pipe:close()
  print("queued", jobs)
  if jobs >= 2 then
    slurm.log_user("You already have %d jobs", jobs)
    return slurm.ESLURM_ACCOUNTING_POLICY
  end
  return slurm.SUCCESS
end
