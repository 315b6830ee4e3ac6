-- A jobcomp.lua for jobcomp-plugins: writes each field of each record on a line.
local fields = [[
  account admin_comment alloc_node argv array_job_id array_task_cnt array_task_id batch_features
  batch_host best_switch burst_buffer comment container core_spec cpus_per_tres curr_dependency
  delay_boot derived_ec direct_set_prio end_time exit_code extra features gres gres_req gres_used
  group_id het_job_id het_job_id_set het_job_offset job_id job_state licenses max_cpus max_nodes
  mcs_label mem_per_tres min_cpus min_mem_per_cpu min_mem_per_node min_nodes name nice nodes
  orig_dependency origin_cluster original_sluid pack_job_id pack_job_id_set pack_job_offset
  partition pn_min_cpus pn_min_memory priority qos reboot req_switch resizing restart_cnt resv_name
  script segment_size selinux_context site_factor sluid spank_job_env spank_job_env_size start_time
  std_err std_in std_out submit_time thread_spec time_limit time_min total_cpus total_nodes
  tres_alloc_str tres_bind tres_fmt_alloc_str tres_fmt_req_str tres_freq tres_per_job tres_per_node
  tres_per_socket tres_per_task tres_req_str user_id user_name wait4switch wait4switch_start wckey
  work_dir
]]
local calls = {}

local function shown(field, value)
  if type(value) == "table" then
    local items = {}
    for key, item in pairs(value) do
      items[#items + 1] = key .. ":" .. item
    end
    table.sort(items)
    return "{" .. table.concat(items, " ") .. "}"
  elseif value and (field:find("sluid") or field:find("_time$") and value > 0) then
    return "set"
  end
  return (tostring(value):gsub("\n", "|"))
end

function slurm_jobcomp_log_record(job)
  calls[job.job_id] = (calls[job.job_id] or 0) + 1
  local name = string.format("%d.%d ", job.job_id, calls[job.job_id])
  local out = assert(io.open("{DIR}/out/records", "a"))
  for field in fields:gmatch("%S+") do
    out:write(name, field, "=", shown(field, job[field]), "\n")
  end
  out:write(name, "end\n")
  out:close()
  return slurm.SUCCESS
end
