-- Treats the components of a heterogeneous job differently.
function slurm_job_submit(job_desc, part_list, submit_uid)
  slurm.log_user("component %s", tostring(job_desc.het_job_offset))
  if job_desc.het_job_offset == 1 then
    job_desc.comment = "second"
    if job_desc.name == "refused" then
      return slurm.ESLURM_ACCESS_DENIED
    end
  end
  return slurm.SUCCESS
end
