-- Fills in the default account, and picks a QOS by account.
function slurm_job_submit(job_desc, part_list, submit_uid)
  if job_desc.account == nil then
    job_desc.account = job_desc.default_account
    slurm.log_user("charging %s of %s", job_desc.account, job_desc.user_name)
  end
  slurm.log_user("QOS %s of %s", tostring(job_desc.default_qos), tostring(job_desc.assoc_qos))
  if job_desc.account == "chemistry" then
    job_desc.qos = "low"
  elseif job_desc.account == "arts" then
    return slurm.ESLURM_INVALID_ACCOUNT
  end
  if slurm.get_qos_priority then
    slurm.log_user("priority %d", slurm.get_qos_priority("low"))
  end
  return slurm.SUCCESS
end
