-- Uses a C module and sacctmgr.
local posix = require("posix")

function slurm_job_submit(job_desc, part_list, submit_uid)
  local user = posix.getpasswd(submit_uid)
  local accounts = io.popen("sacctmgr -nP show assoc format=account user=" .. user.name .. " | sort")
  slurm.log_user("%s has %s", user.name, (accounts:read("*a"):gsub("\n", " ")))
  accounts:close()
  slurm.log_user("run by %s; status %d", posix.getpasswd(posix.getpid("euid")).name, os.execute("exit 2"))
  return slurm.SUCCESS
end
