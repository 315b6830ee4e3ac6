-- Adds a GPU in the old syntax.
function slurm_job_submit(job_desc, part_list, submit_uid)
  if job_desc.partition == "gpu" and job_desc.gres == nil then
    job_desc.gres = "gpu:1"
    job_desc.cpus_per_task = 2
    job_desc.min_cpus = 2
    job_desc.pn_min_cpus = 2
  end
  slurm.log_user("gres %s", tostring(job_desc.tres_per_node))
  return slurm.SUCCESS
end
