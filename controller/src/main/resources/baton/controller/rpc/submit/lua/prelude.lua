-- What job_submit/lua adds to the slurm table. ScriptCall answers `ask`.
local ask = ...
local unpack = unpack or table.unpack

function slurm.user_msg(text)
  if type(text) == "string" or type(text) == "number" then
    ask("user_msg", tostring(text))
  end
end

function slurm.log_user(...)
  slurm.user_msg(string.format(unpack({ ... })))
end

-- slurm.jobs and slurm.reservations are listed only in calls that use them, and only once in each.
local listed = {}
setmetatable(slurm, {
  __index = function(_, name)
    if name == "jobs" or name == "reservations" then
      listed[name] = ask(name) or listed[name]
      return listed[name]
    end
  end,
})

-- Accessors for scripts from before 2014.
function _get_job_req_field_name(job_desc, name)
  return job_desc[name]
end

function _set_job_req_field(job_desc, name, value)
  job_desc[name] = value
end

function _get_job_env_field_name(job_desc, name)
  return job_desc.environment[name]
end

function _set_job_env_field(environment, name, value)
  environment[name] = value
end

_get_part_rec_field = _get_job_req_field_name
