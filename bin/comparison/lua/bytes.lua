-- Passes text through that is not UTF-8.
function slurm_job_submit(job_desc, part_list, submit_uid)
  job_desc.comment = job_desc.comment .. "|" .. #job_desc.comment .. "|\255"
  slurm.user_msg(job_desc.name)
  return slurm.SUCCESS
end
