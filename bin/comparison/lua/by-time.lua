-- Picks the partition with the smallest MaxTime that fits.
function slurm_job_submit(job_desc, part_list, submit_uid)
  if job_desc.partition == nil and job_desc.time_limit ~= slurm.NO_VAL then
    local best
    for _, part in pairs(part_list) do
      if part.max_time >= job_desc.time_limit and (not best or part.max_time < best.max_time) then
        best = part
      end
    end
    job_desc.partition = best.name
    slurm.log_info("job of uid %u goes to %s", submit_uid, best.name)
  end
  return slurm.SUCCESS
end
