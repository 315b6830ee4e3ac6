#!/usr/bin/env python3
"""Keeps the states of your jobs in a directory, from one `baton watch`.

It prints the directory and runs until it is terminated, as Snakemake expects of a sidecar.
snakemake-status.py and nextflow-run.py read the directory instead of asking the controller.
"""
import json
import os
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

# Exists once the directory has all jobs. It is a FIFO that this program holds open: after kill -9
# the directory stays, and must not be trusted.
SYNCED = ".synced"
# Exists from a break of the stream until its next event. Jobs may be missing meanwhile.
INTERRUPTED = ".interrupted"


def read(directory, job_id):
    """The last event of a job, or None."""
    try:
        return json.loads(Path(directory, job_id).read_text())
    except FileNotFoundError:
        return None


def read_all(directory):
    return [read(directory, name) for name in os.listdir(directory) if name[0] != "."]


def is_synced(directory):
    if not directory:
        return False
    try:
        os.close(os.open(Path(directory, SYNCED), os.O_WRONLY | os.O_NONBLOCK))
    except OSError:
        return False
    return True


def is_current(directory):
    return is_synced(directory) and not Path(directory, INTERRUPTED).exists()


def follow(directory, lines):
    synced = Path(directory, SYNCED)
    interrupted = Path(directory, INTERRUPTED)
    for line in lines:
        # A JVM that crashes says so on standard output.
        if not line.startswith("{"):
            sys.stderr.write(line)
            continue
        event = json.loads(line)
        if event["event"] == "interrupted":
            interrupted.touch()
            continue
        if event["event"] == "synced" and not synced.exists():
            os.mkfifo(synced)
            os.open(synced, os.O_RDONLY | os.O_NONBLOCK)
        elif event["event"] == "job":
            # A reader must never see half of a file.
            Path(directory, ".new").write_text(json.dumps(event))
            Path(directory, ".new").replace(Path(directory, str(event.get("job_id", event["id"]))))
        if interrupted.exists():
            interrupted.unlink()


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    with tempfile.TemporaryDirectory(prefix="job-states-") as directory:
        print(directory, flush=True)
        command = ["baton", "watch", "--me", "--json"]
        with subprocess.Popen(command, stdout=subprocess.PIPE, encoding="utf-8") as watch:
            try:
                follow(directory, watch.stdout)
            finally:
                watch.terminate()
    return watch.returncode


if __name__ == "__main__":
    sys.exit(main())
