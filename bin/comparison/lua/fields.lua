-- Shows every field, except times and ids that change with each run. Of job_rec it also omits
-- user_name, which slurmctld fills in only under some settings.
local JOB_DESC = [[
  account acctg_freq admin_comment alloc_node argc argv array_inx assoc_comment assoc_qos
  batch_features begin_time bitflags boards_per_node burst_buffer clusters comment container
  contiguous core_spec cores_per_socket cpu_freq_gov cpu_freq_max cpu_freq_min cpus_per_task
  cpus_per_tres cron_job default_account default_qos delay_boot dependency end_time environment
  exc_nodes extra features gres group_id het_job_offset immediate licenses mail_type mail_user
  max_cpus max_nodes mcs_label mem_per_tres min_cpus min_mem_per_cpu min_mem_per_node min_nodes
  name network nice ntasks_per_board ntasks_per_core ntasks_per_gpu ntasks_per_node
  ntasks_per_socket ntasks_per_tres num_tasks oversubscribe pack_job_offset partition
  pn_min_cpus pn_min_memory pn_min_tmp_disk power_flags prefer priority qos reboot req_context
  req_nodes req_switch requeue reservation segment_size selinux_context shared site_factor
  sockets_per_board sockets_per_node spank_job_env spank_job_env_size std_err std_in std_out
  thread_spec threads_per_core time_limit time_min tres_bind tres_freq tres_per_job
  tres_per_node tres_per_socket tres_per_task user_id user_name wait4switch wckey work_dir]]
local JOB_REC = [[
  account admin_comment alloc_node argv array_job_id array_task_cnt array_task_id batch_features
  batch_host best_switch burst_buffer comment container core_spec cpus_per_tres curr_dependency
  delay_boot derived_ec direct_set_prio exit_code extra features gres gres_req gres_used
  group_id het_job_id het_job_id_set het_job_offset job_id job_state licenses max_cpus max_nodes
  mcs_label mem_per_tres min_cpus min_mem_per_cpu min_mem_per_node min_nodes name nice nodes
  orig_dependency origin_cluster pack_job_id pack_job_id_set pack_job_offset partition
  pn_min_cpus pn_min_memory qos reboot req_switch resizing restart_cnt resv_name segment_size
  selinux_context site_factor spank_job_env spank_job_env_size std_err std_in std_out
  thread_spec time_limit time_min total_cpus total_nodes tres_alloc_str tres_bind
  tres_fmt_alloc_str tres_fmt_req_str tres_freq tres_per_job tres_per_node tres_per_socket
  tres_per_task tres_req_str user_id wait4switch wait4switch_start wckey work_dir]]
local PARTITION = [[
  allow_accounts allow_alloc_nodes allow_groups allow_qos alternate billing_weights_str
  def_mem_per_cpu def_mem_per_node default_time deny_accounts deny_qos flag_default flags
  max_cpus_per_node max_cpus_per_socket max_mem_per_cpu max_mem_per_node max_nodes
  max_nodes_orig max_oversubscribe max_share max_time min_nodes min_nodes_orig name nodes
  priority_job_factor priority_tier qos state_up total_cpus total_nodes]]
local RESERVATION = [[
  accounts assoc_list duration end_time features flags flags_set_node full_nodes licenses
  node_cnt node_list partition start_time users]]

local function text(value)
  if type(value) ~= "table" then
    return tostring(value)
  end
  local items = {}
  for key, item in pairs(value) do
    items[#items + 1] = key .. ":" .. item
  end
  table.sort(items)
  return "{" .. table.concat(items, " ") .. "}"
end

local function show(title, record, fields)
  for field in fields:gmatch("%S+") do
    slurm.log_user("%s.%s=%s", title, field, text(record[field]))
  end
end


function slurm_job_submit(job_desc, part_list, submit_uid)
  if job_desc.name == "fields" then
    show("job_desc", job_desc, JOB_DESC)
    return slurm.ERROR
  end
  local names = {}
  for name in pairs(part_list) do
    names[#names + 1] = name
  end
  table.sort(names)
  slurm.log_user("partitions %s", table.concat(names, " "))
  if job_desc.name == "cluster" then
    show("main", part_list.main, PARTITION)
    show("short", part_list.short, PARTITION)
    show("later", slurm.reservations.later, RESERVATION)
  elseif job_desc.name == "job" then
    show("job_rec", slurm.jobs[job_desc.comment], JOB_REC)
  end
  return slurm.ERROR
end
