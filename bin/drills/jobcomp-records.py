#!/usr/bin/env python3
"""The records of drills/jobcomp.

serve FILE         stands in for Elasticsearch in a test cluster's network, and appends each new document to FILE
mask TYPE CLUSTER  prints a cluster's records, sorted, without what depends on the time or the directory
compare ONE OTHER  prints the fields in which two such lists differ
"""
import base64
import difflib
import http.server
import json
import pathlib
import re
import sys
import time

CREDENTIALS = "Basic " + base64.b64encode(b"slurm:se@cret").decode()
DURATIONS = ("elapsed", "cpu_hours", "@queue_wait")


def serve(file):
    ids = set()
    out = open(file, "ab", buffering=0)

    class Index(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            document = self.rfile.read(int(self.headers["Content-Length"]))
            given = re.match(r"/slurm/_doc/([^?]+)", self.path)
            if self.headers["Authorization"] != CREDENTIALS:
                status = 401
            elif given and given[1] in ids:
                status = 409
                print("elasticsearch: a repeated document was recognized by its id", flush=True)
            else:
                status = 201
                ids.add(given and given[1])
                out.write(document + b"\n")
                time.sleep(0.2)  # for the kill of a leader that does not know the result
            try:
                self.send_response(status)
                self.send_header("Content-Length", "0")
                self.end_headers()
            except ConnectionError:
                pass

        def log_message(self, *_):
            pass

    http.server.HTTPServer(("", 9200), Index).serve_forever()


def mask(kind, cluster):
    lines = []
    for file in pathlib.Path(cluster, "out").glob(kind + "*"):
        for line in file.read_text().splitlines():
            if kind == "elasticsearch":
                fields = json.loads(line).items()
                line = "\t".join(f"{key}={'N' if key in DURATIONS else json.dumps(value)}" for key, value in fields)
            if 'job_name="het"' in line:  # slurmctld 22.05 rewrites the scripts of components
                line = re.sub(r"\tscript=[^\t]*", "", line)
            line = line.replace(cluster, "DIR")
            line = re.sub(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d|(?<==)[12]\d{9}\b", "TIME", line)
            line = re.sub(r"\bs[0-9A-Z]{13}\b", "SLUID", line)
            # Baton has one scheduler, and the last reason depends on when a scheduler looked.
            line = re.sub(r"Sched(Main|Backfill|Submit)", "Sched", line)
            line = re.sub(r"STATEREASONPREV=\w+", "STATEREASONPREV=REASON", line)
            lines.append(re.sub(r"\bpriority=[1-9]\d*", "priority=N", line))
    for line in sorted(lines, key=lambda line: (re.search(r"(?i)\bjobid=(\d+)", line)[1].zfill(9), line)):
        print(line)


def compare(one, other):
    sides = [pathlib.Path(file).read_text().splitlines() for file in (one, other)]
    if len(sides[0]) != len(sides[1]):
        print(f"{len(sides[0])} records against {len(sides[1])}")
    for theirs, ours in zip(*sides):
        if theirs != ours:
            name = re.search(r"(?i)\b(job_?)?name=(\S*)", theirs)
            words = difflib.ndiff(theirs.split(), ours.split())
            print(name[2] if name else "", *(word for word in words if word[0] in "+-"))
    sys.exit(sides[0] != sides[1] or not sides[0])


{"serve": serve, "mask": mask, "compare": compare}[sys.argv[1]](*sys.argv[2:])
