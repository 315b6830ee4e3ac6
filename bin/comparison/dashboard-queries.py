#!/usr/bin/env python3
"""Runs the queries of Grafana dashboards on Prometheus servers, and counts those that return data.

usage: dashboard-queries.py NAME=URL... DASHBOARD.json...

Each server holds one family of metrics. A dashboard is judged on the server that suits it best.
Queries that name no metric of Slurm or Baton are left out. Variables match everything.
A query has no subject if dashboard-subjects.tsv says so, or if Prometheus cannot parse it.
Exits with 1 unless every other query returns data. A dashboard may also be a .jsonnet file.
"""
import collections
import json
import pathlib
import re
import sys
import time
import urllib.error
import urllib.parse
import urllib.request

VARIABLE = r"\$\{[^}]*\}|\$\w+|\[\[\w+\]\]"
QUOTED = r'"(?:[^"\\]|\\.)*"|\'[^\']*\''
NOT_METRICS = r"\{[^}]*\}|\b(?:by|on|without|ignoring|group_left|group_right)\s*\([^)]*\)"
KEYWORDS = {"and", "or", "unless", "bool", "offset", "group_left", "group_right"}
OURS = r"\b(slurm|baton|azslurm|sacct|sdiag|sinfo|squeue)_"
WITH_SUBJECT = ("data", "empty", "missing", "failed")
NOW = time.time()


def expressions(node):
    if isinstance(node, dict):
        if isinstance(node.get("expr"), str):
            yield node["expr"]
        node = list(node.values())
    if isinstance(node, list):
        for child in node:
            yield from expressions(child)


def queries_of(file):
    text = pathlib.Path(file).read_text(encoding="utf-8")
    is_jsonnet = file.endswith(".jsonnet")
    found = re.findall(r"expr: '([^']*)'", text) if is_jsonnet else expressions(json.loads(text))
    return sorted(one for one in set(map(without_variables, found)) if re.search(OURS, one))


def without_variables(query):
    query = re.sub(r"(?m)^\s*#.*$", "", query)
    query = re.sub(r"\$\{\w*match_exp\}", '=~".*"', query)
    query = re.sub(rf"(?:=~|(?<!!)=)\s*([\"'])[^\"']*(?:{VARIABLE})[^\"']*\1", '=~".*"', query)
    query = re.sub(rf"\[(?:{VARIABLE})(:[^\]]*)?\]", lambda m: "[1m:1s]" if m[1] else "[1m]", query)
    # The cluster is too young for a subquery's steps of minutes.
    query = re.sub(rf"\[\w+:(?:\w*|{VARIABLE})\]", "[1m:1s]", query)
    return re.sub(VARIABLE, "10", query)


def metrics(query):
    bare = re.sub(NOT_METRICS + r"|\[[^\]]*\]", " ", re.sub(QUOTED, "", query))
    return set(re.findall(r"\b[A-Za-z_][\w:]*\b(?!\s*\()", bare)) - KEYWORDS


def ask(url, path, **form):
    try:
        with urllib.request.urlopen(f"{url}/api/v1/{path}?{urllib.parse.urlencode(form)}") as answer:
            return json.load(answer)["data"]
    except urllib.error.HTTPError as error:
        return error.code


def without_subject(rules, url, file, query):
    """Why the query has no subject, or None. This does not depend on what Baton serves."""
    for dashboards, queries, reason, _ in rules:
        if re.search(dashboards, file) and re.search(queries, query):
            return reason
    return "not PromQL" if ask(url, "query", query=query, time=0) == 400 else None


def verdict(url, served, query):
    """A query with a missing metric has no data, even if `or vector(0)` makes some up."""
    if metrics(query) - served:
        return "missing"
    answer = ask(url, "query", query=query, time=NOW)
    return "failed" if isinstance(answer, int) else "data" if answer["result"] else "empty"


def main(arguments):
    servers = dict(one.split("=", 1) for one in arguments if "=http" in one)
    served = {name: set(ask(url, "label/__name__/values")) for name, url in servers.items()}
    table = pathlib.Path(__file__).with_name("dashboard-subjects.tsv").read_text(encoding="utf-8")
    rules = [line.split("\t") for line in table.splitlines() if not line.startswith("#")]
    parser = next(iter(servers.values()))
    total = collections.Counter()
    for file in (one for one in arguments if "=http" not in one):
        results = {one: without_subject(rules, parser, file, one) for one in queries_of(file)}
        queries = [one for one, reason in results.items() if reason is None]
        runs = {
            name: [verdict(url, served[name], one) for one in queries]
            for name, url in servers.items()
        }
        best = max(runs, key=lambda name: runs[name].count("data"))
        print(f"{file.rsplit('/', 1)[-1]}: {runs[best].count('data')} of {len(queries)} on {best}")
        results.update(zip(queries, runs[best]))
        for query, result in results.items():
            if result != "data":
                print(f"  {result}: {' '.join(query.split())}")
        total.update(results.values())
    print(f"{sum(total.values())} queries:", ", ".join(f"{n} {k}" for k, n in total.most_common()))
    wanted = sum(total[one] for one in WITH_SUBJECT)
    print(f"{total['data']} of the {wanted} with a subject return data")
    return 0 if total["data"] == wanted else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
