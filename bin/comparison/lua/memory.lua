-- Sets default memory, and refuses --mem=0.
function slurm_job_submit(job_desc, part_list, submit_uid)
  if job_desc.min_mem_per_node == 0 then
    slurm.log_user("--mem=0 is not allowed")
    return slurm.FAILURE
  elseif job_desc.min_mem_per_cpu then
    job_desc.min_mem_per_node = job_desc.min_mem_per_cpu * 3
  elseif job_desc.pn_min_memory == slurm.NO_VAL64 then
    job_desc.min_mem_per_cpu = 250
  end
  return slurm.SUCCESS
end
