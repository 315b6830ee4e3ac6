-- Changes the environment and the batch script.
function slurm_job_submit(job_desc, part_list, submit_uid)
  job_desc.environment.SITE = "for " .. job_desc.environment.USER
  job_desc.environment.LANG = "POSIX"
  job_desc.script = job_desc.script .. "\necho added by the site\n"
  job_desc.std_out = job_desc.work_dir .. "/site.out"
  return slurm.SUCCESS
end
