#!/usr/bin/env python3
"""watchers.py PORT COUNT IDS READY: the streams of bin/bench's case "watch", on loopback.

One in fifty watches all jobs and nodes. The others share the jobs in the file IDS among them, as
workflow engines would. Creates READY when all have their snapshot. Prints JSON when each has seen
the final state of all its jobs, or after 20 s without any job event.
"""
import json
import selectors
import socket
import sys
import time
from pathlib import Path


class Stream:
    def __init__(self, port, query, finals):
        self.socket = socket.create_connection(("127.0.0.1", port))
        # HTTP/1.0 has no chunks.
        self.socket.sendall(f"GET /events{query} HTTP/1.0\r\nHost: localhost\r\n\r\n".encode())
        self.missing = finals
        self.synced = False
        self.rest = b""

    def read(self):
        """Returns the number of job events that have arrived."""
        data = self.socket.recv(1 << 20)
        if not data:
            sys.exit(f"a stream has ended: {self.rest[-300:]}")
        events, _, self.rest = (self.rest + data).rpartition(b"\n\n")
        if self.synced:
            self.missing -= events.count(b'"final":true')
        self.synced |= b"event: synced" in events
        return events.count(b"event: job")


def main(port, count, ids_file, ready):
    ids = Path(ids_file).read_text().split()
    wide = max(1, count // 50)
    shares = [ids[i :: count - wide] or ids[:1] for i in range(count - wide)]
    streams = [Stream(port, "", len(ids)) for _ in range(wide)]
    streams += [Stream(port, "?id=" + ",".join(share), len(share)) for share in shares]
    selector = selectors.DefaultSelector()
    for stream in streams:
        selector.register(stream.socket, selectors.EVENT_READ, stream)
    while not all(stream.synced for stream in streams):
        for key, _ in selector.select():
            key.data.read()
    Path(ready).touch()
    events, heard = 0, time.monotonic()
    while any(stream.missing > 0 for stream in streams) and time.monotonic() - heard < 20:
        time.sleep(0.05)  # one round for many streams, to leave the processor to the controller
        arrived = sum(key.data.read() for key, _ in selector.select(1))
        events, heard = events + arrived, time.monotonic() if arrived else heard
    print(json.dumps({"events": events, "missed": sum(max(0, s.missing) for s in streams)}))


main(int(sys.argv[1]), int(sys.argv[2]), *sys.argv[3:])
