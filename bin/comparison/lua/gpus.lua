-- Sends GPU jobs to the GPU partition, and keeps other jobs out of it.
function slurm_job_submit(job_desc, part_list, submit_uid)
  local wanted = false
  for _, field in ipairs({ "tres_per_job", "tres_per_node", "tres_per_socket", "tres_per_task" }) do
    if job_desc[field] and string.find(job_desc[field], "gpu") then
      wanted = true
      slurm.log_user("%s is %s", field, job_desc[field])
    end
  end
  if wanted then
    job_desc.partition = "gpu"
  elseif job_desc.partition == "gpu" then
    slurm.log_user("The gpu partition needs --gres=gpu:N")
    return slurm.ERROR
  end
  return slurm.SUCCESS
end
