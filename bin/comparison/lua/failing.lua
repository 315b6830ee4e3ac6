-- Fails half way.
function slurm_job_submit(job_desc, part_list, submit_uid)
  job_desc.comment = "before the error"
  slurm.log_user("a message before the error")
  if job_desc.name == "nil" then
    job_desc.qos = nil
  end
  return job_desc.account:upper()
end
