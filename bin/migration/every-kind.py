"""every-kind.py WHAT BEFORE AFTER [FIELD...]: compares records that `scontrol -o show WHAT` printed, field by field.

Prints each field that differs, for how many records, with examples. Left out are fields that move with the clock, those named, and
records that are only in AFTER when `+` is among the names.
Exit code 1 if something differs.
"""

import collections
import re
import sys

CLOCK = {
    "RunTime", "LastSchedEval", "Scheduler", "CPULoad", "FreeMem", "BootTime", "SlurmdStartTime", "LastBusyTime",
    "ActualStart", "NodeCnt",
}  # fmt: skip
EXAMPLES = 4

Record = dict[str, str]


def read(path: str) -> dict[str, Record]:
    """The records of a file by the value of their first field."""
    records: dict[str, Record] = {}
    with open(path, encoding="utf-8", errors="surrogateescape", newline="\n") as lines:
        # what a user typed may hold a line break
        for line in re.split(r"\n(?=[A-Z]\w+=)", lines.read().rstrip("\n")):
            fields: Record = {}
            for part in re.split(r" +(?=[A-Z][A-Za-z_/:]*[=:])", line):
                name, value = re.split("[=:]", part + "=", maxsplit=1)
                value = value.removesuffix("=").replace("+PLANNED", "")  # while a job waits for the node
                while name in fields:
                    name += "'"
                fields[name] = value
            records[next(iter(fields.values()))] = fields
    return records


def main(what: str, before: str, after: str, left_out: set[str]) -> int:
    old, new = read(before), read(after)
    differences: dict[str, list[str]] = collections.defaultdict(list)
    keys = old.keys() if "+" in left_out else old.keys() | new.keys()
    for key in keys:
        if key not in old or key not in new:
            differences["(all)"].append(f"{key}: only {'before' if key in old else 'after'}")
            continue
        for field in old[key].keys() | new[key].keys():
            one, other = old[key].get(field), new[key].get(field)
            if one != other and field.rstrip("'") not in left_out:
                differences[field].append(f"{key}: {one!r:.120} -> {other!r:.120}")
    for field, found in sorted(differences.items(), key=lambda item: -len(item[1])):
        print(f"{what}: {field} differs {len(found)} times")
        print("".join(f"    {example}\n" for example in sorted(found)[:EXAMPLES]), end="")
    return 1 if differences else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:4], CLOCK | set(sys.argv[4:])))
