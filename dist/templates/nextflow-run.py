#!/usr/bin/env python3
"""Runs Nextflow with a squeue that answers its status query from one `baton watch`.

    ./nextflow-run.py nextflow run main.nf -process.executor=slurm

Any other use of squeue reaches the real one. Polling then costs the cluster nothing, so
executor.queueStatInterval can be a few seconds.
"""
import getpass
import os
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

import job_states

STATUS_QUERY = ["--noheader", "-o", "%i %t", "-t", "all"]
CODES = {
    "PENDING": "PD", "RUNNING": "R", "SUSPENDED": "S", "COMPLETED": "CD", "CANCELLED": "CA",
    "FAILED": "F", "TIMEOUT": "TO", "NODE_FAIL": "NF", "PREEMPTED": "PR", "BOOT_FAIL": "BF",
    "DEADLINE": "DL", "OUT_OF_MEMORY": "OOM",
    "COMPLETING": "CG", "CONFIGURING": "CF", "STOPPED": "ST",
}


def squeue(arguments):
    directory = os.environ["BATON_JOB_STATES"]
    query, rest = arguments[: len(STATUS_QUERY)], arguments[len(STATUS_QUERY) :]
    options = dict(zip(rest[::2], rest[1::2]))
    partitions = options.pop("-p", None)
    understood = query == STATUS_QUERY and len(rest) % 2 == 0 and options == {"-u": getpass.getuser()}
    # Nextflow takes a job that is missing from the answer for dead, and may submit it again.
    if not understood or not job_states.is_current(directory):
        os.execv(os.environ["BATON_REAL_SQUEUE"], ["squeue", *arguments])
    for job in job_states.read_all(directory):
        if partitions is None or set(partitions.split(",")) & set(job.get("partition", "").split(",")):
            print(job["id"], next(CODES[one] for one in [*job["flags"], job["state"]] if one in CODES))
    return 0


def run(command):
    real = shutil.which("squeue")
    if not command or not real:
        sys.exit(__doc__ if real else "squeue is not on PATH")
    with tempfile.TemporaryDirectory(prefix="squeue-") as programs, subprocess.Popen(
        [sys.executable, job_states.__file__], stdout=subprocess.PIPE, encoding="utf-8"
    ) as states:
        try:
            Path(programs, "squeue").symlink_to(Path(__file__).resolve())
            environment = dict(
                os.environ,
                PATH=programs + os.pathsep + os.environ["PATH"],
                BATON_JOB_STATES=states.stdout.readline().strip(),
                BATON_REAL_SQUEUE=real,
            )
            nextflow = subprocess.Popen(command, env=environment)
            # Nextflow needs time to cancel its jobs. It gets Ctrl-C from the terminal itself.
            signal.signal(signal.SIGINT, signal.SIG_IGN)
            signal.signal(signal.SIGTERM, lambda *_: nextflow.terminate())
            return nextflow.wait()
        finally:
            states.terminate()


sys.exit((squeue if Path(sys.argv[0]).name == "squeue" else run)(sys.argv[1:]))
