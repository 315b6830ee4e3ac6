-- Has a syntax error, so the previous script stays.
function slurm_job_submit(
