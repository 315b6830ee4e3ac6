#!/usr/bin/env python3
"""steps-judge.py DIRECTORY: what became of the steps of drills/steps. Exits with 1 if one went wrong."""
import collections
import pathlib
import re
import sys

CUT = re.compile("Zero Bytes were transmitted|Connection reset|Communication connection failure"
                 r"|Unable to contact slurm controller \((send|receive) failure")
SLOW_SECONDS = 20

home = pathlib.Path(sys.argv[1])


def rows(name):
    return [line.split() for line in (home / name).read_text().splitlines()]


kills = [(int(nanos) / 1e9, role) for nanos, role in rows("kills")]
ran = collections.Counter(row[0] for row in rows("ran"))
steps = collections.defaultdict(list)
cut = collections.Counter()
wrong = [" ".join(row) + " stayed" for row in rows("left")]
for step, tasks, begun, ended, status in rows("results"):
    kind, begun, ended = step.split(".")[0], float(begun), float(ended)
    steps[kind].append(ended - begun)
    if status == "0" and ran[step] == int(tasks):
        continue
    said = (home / "said" / step).read_text()
    # The port closes a moment after the signal, and the time is noted after the signal too.
    at_a_kill = any(role == "first" and begun - 1 < at < ended + 1 for at, role in kills)
    if status != "0" and not ran[step] and at_a_kill and CUT.search(said):
        cut[kind] += 1
    else:
        wrong.append(f"{step}: exit code {status}, {ran[step]} of {tasks} tasks ran: {said.strip()}")

print(f"{'kind':10} {'steps':>6} {'cut off':>8} {f'over {SLOW_SECONDS} s':>10} {'median s':>9} {'most s':>7}")
for kind, seconds in sorted(steps.items()):
    seconds.sort()
    slow = sum(each > SLOW_SECONDS for each in seconds)
    print(f"{kind:10} {len(seconds):6} {cut[kind]:8} {slow:10} {seconds[len(seconds) // 2]:9.1f} {seconds[-1]:7.1f}")
roles = collections.Counter(role for _, role in kills)
print(f"{roles['first']} kills of the first controller cut off {cut.total()} steps; {roles['leader']} kills of another leader")
print(f"{len(rows('sallocs'))} allocations stayed without their salloc")
print(f"{len(wrong)} went wrong otherwise", *wrong[:20], sep="\n    ")
sys.exit(1 if wrong else 0)
