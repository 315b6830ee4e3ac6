#!/usr/bin/env python3
"""Tells Snakemake whether a job is running, and how it ended, without sacct or squeue.

    snakemake --jobs 100 --executor cluster-generic \\
      --cluster-generic-submit-cmd 'sbatch --parsable --cpus-per-task={threads}' \\
      --cluster-generic-cancel-cmd scancel \\
      --cluster-generic-sidecar-cmd ./job_states.py \\
      --cluster-generic-status-cmd ./snakemake-status.py
"""
import json
import os
import subprocess
import sys
import time

import job_states


def from_sidecar(job_id):
    directory = os.environ.get("SNAKEMAKE_CLUSTER_SIDECAR_VARS")
    # The event of a job that was just submitted may be on its way.
    for _ in range(10):
        job = job_states.read(directory, job_id) if job_states.is_synced(directory) else None
        if job or not directory:
            return job
        time.sleep(0.1)
    return None


def status(job_id):
    job = from_sidecar(job_id)
    if job is None:
        # Such as a job of an earlier run that ended hours ago.
        asked = subprocess.run(
            ["baton", "watch", "--once", "--json", job_id], capture_output=True, encoding="utf-8"
        )
        if asked.returncode != 0:
            sys.stderr.write(asked.stderr)
            # While no controller answers, the job may well run on.
            return "failed" if f"Job {job_id} is unknown" in asked.stderr else "running"
        # An interruption may be reported first.
        events = map(json.loads, asked.stdout.split("\n"))
        job = next(event for event in events if event["event"] == "job")
    if not job["final"]:
        return "running"
    return "success" if job["state"] == "COMPLETED" else "failed"


# sbatch --parsable may add ";CLUSTER".
print(status(sys.argv[1].split(";")[0]))
