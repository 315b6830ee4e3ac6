#!/usr/bin/env python3
"""Runs the queries of Grafana dashboards on Prometheus servers, and counts those that return data.

usage: dashboard-queries.py NAME=URL... DASHBOARD.json...

Each server holds one family of metrics. A dashboard is judged on the server that suits it best.
Queries that name no slurm_ or baton_ metric are left out. Variables match everything.
Exits with 1 unless every query returns data.
"""
import collections
import json
import re
import sys
import urllib.error
import urllib.parse
import urllib.request

VARIABLE = r"\$\{[^}]*\}|\$\w+|\[\[\w+\]\]"
QUOTED = r'"(?:[^"\\]|\\.)*"|\'[^\']*\''
NOT_METRICS = r"\{[^}]*\}|\b(?:by|on|without|ignoring|group_left|group_right)\s*\([^)]*\)"
KEYWORDS = {"and", "or", "unless", "bool", "offset", "group_left", "group_right"}


def expressions(node):
    if isinstance(node, dict):
        if isinstance(node.get("expr"), str):
            yield node["expr"]
        node = list(node.values())
    if isinstance(node, list):
        for child in node:
            yield from expressions(child)


def without_variables(query):
    query = re.sub(r"(?m)^\s*#.*$", "", query)
    query = re.sub(r"\$\{\w*match_exp\}", '=~".*"', query)
    query = re.sub(rf"(?:=~|(?<!!)=)\s*([\"'])[^\"']*(?:{VARIABLE})[^\"']*\1", '=~".*"', query)
    query = re.sub(rf"\[(?:{VARIABLE})(:[^\]]*)?\]", lambda m: "[1m:1s]" if m[1] else "[1m]", query)
    # The cluster is too young for a subquery's steps of minutes.
    query = re.sub(r"\[(\w+):\w*\]", "[1m:1s]", query)
    return re.sub(VARIABLE, "10", query)


def metrics(query):
    bare = re.sub(NOT_METRICS + r"|\[[^\]]*\]", " ", re.sub(QUOTED, "", query))
    return set(re.findall(r"\b[A-Za-z_][\w:]*\b(?!\s*\()", bare)) - KEYWORDS


def ask(url, path, **form):
    try:
        with urllib.request.urlopen(f"{url}/api/v1/{path}?{urllib.parse.urlencode(form)}") as answer:
            return json.load(answer)["data"]
    except urllib.error.HTTPError:
        return None


def verdict(url, served, query):
    """A query with a missing metric has no data, even if `or vector(0)` makes some up."""
    missing = metrics(query) - served
    if any(not name.startswith(("slurm_", "baton_")) for name in missing):
        return "foreign"
    if missing:
        return "missing"
    answer = ask(url, "query", query=query)
    return "invalid" if answer is None else "data" if answer["result"] else "empty"


def main(arguments):
    servers = dict(one.split("=", 1) for one in arguments if "=http" in one)
    served = {name: set(ask(url, "label/__name__/values")) for name, url in servers.items()}
    total = collections.Counter()
    for file in (one for one in arguments if "=http" not in one):
        with open(file, encoding="utf-8") as text:
            queries = {without_variables(one) for one in expressions(json.load(text))}
        queries = sorted(one for one in queries if re.search(r"\b(slurm|baton)_", one))
        runs = {
            name: [verdict(url, served[name], one) for one in queries]
            for name, url in servers.items()
        }
        best = max(runs, key=lambda name: runs[name].count("data"))
        print(f"{file.rsplit('/', 1)[-1]}: {runs[best].count('data')} of {len(queries)} on {best}")
        for query, result in zip(queries, runs[best]):
            if result != "data":
                lacking = " ".join(sorted(metrics(query) - served[best]))
                print(f"  {result}: {lacking or ' '.join(query.split())}")
        total.update(runs[best])
    print(f"{sum(total.values())} queries:", ", ".join(f"{n} {k}" for k, n in total.most_common()))
    return 0 if set(total) == {"data"} else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
