-- Sets what users may not set themselves.
function slurm_job_submit(job_desc, part_list, submit_uid)
  job_desc.admin_comment = "checked on " .. tostring(slurm.CLUSTER_NAME ~= nil)
  job_desc.nice = slurm.NICE_OFFSET - 50
  job_desc.mail_user = job_desc.user_name .. "@example.org"
  job_desc.mail_type = slurm.MAIL_JOB_TIME890
  job_desc.selinux_context = "site_u:" .. tostring(job_desc.req_context)
  job_desc.user_id = 0
  job_desc.licenses = "solver:2"
  return slurm.SUCCESS
end
