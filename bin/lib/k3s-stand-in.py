#!/usr/bin/env python3
"""k3s-stand-in.py: not K3s, but what Baton's agent sees of it, for tests on machines where K3s cannot be had.

Takes the same options from /etc/rancher/k3s/config.yaml, refuses what K3s refuses in its words, and ends as it does:
  k3s --version
  k3s server     answers on port 6443 of node-ip; writes /etc/rancher/k3s/k3s.yaml; SIGTERM ends it
  k3s agent      joins the server with the token, and tries again for as long as that fails
  k3s kubectl    Debian's real kubectl, for which the server speaks as much of Kubernetes' API as nodes and pods need
The version is what follows k3s- in its own name. State is kept in a real etcd if one is on the disk, or if cluster-init or server
is set. Of a datastore endpoint its digest names a file below K3S_STORES, which all hosts of a test share. Otherwise it is in a file.
As K3s, it has four pods of its own, keeps a password for each node's name, applies taints at a node's first registration only,
and removes a member of etcd with its node. A pod that is evicted comes back on another node, as a ReplicaSet would have it.
To have one: POST /pod with a node's name, and with "refusals" for so many evictions that fail."""
import base64
import hashlib
import http.server
import json
import os
import secrets
import signal
import socket
import subprocess
import sys
import threading
import time
import urllib.parse
import urllib.request

CONFIG = "/etc/rancher/k3s/config.yaml"
KUBECONFIG = "/etc/rancher/k3s/k3s.yaml"
DATA = "/var/lib/rancher/k3s/server/db"
PASSWORD = "/etc/rancher/node/password"
CREDENTIALS = "/var/lib/rancher/k3s/server/cred/passwd"
SHIM = "/var/lib/rancher/k3s/data/0/bin/containerd-shim-runc-v2"
OWN_PODS = ["coredns", "traefik", "metrics-server", "local-path-provisioner"]
NOT_READY_AFTER = 15  # seconds; Kubernetes takes 40
COMMON = {"node-name", "node-ip", "flannel-iface", "token-file", "server", "node-label", "node-taint", "data-dir"}
OPTIONS = {
    "agent": COMMON,
    "server": COMMON | {"agent-token-file", "write-kubeconfig-mode", "datastore-endpoint", "cluster-init", "tls-san", "advertise-address"},
}
VERBS = ["create", "delete", "get", "list", "patch"]
RESOURCES = {
    "/readyz": "ok",
    "/api": {"kind": "APIVersions", "versions": ["v1"]},
    "/apis": {"kind": "APIGroupList", "apiVersion": "v1", "groups": []},
    "/api/v1": {"kind": "APIResourceList", "groupVersion": "v1", "resources": [
        {"name": "nodes", "singularName": "node", "namespaced": False, "kind": "Node", "verbs": VERBS, "shortNames": ["no"]},
        {"name": "pods", "singularName": "pod", "namespaced": True, "kind": "Pod", "verbs": VERBS, "shortNames": ["po"]}]},
}


def log(level, message):
    print('time="%s" level=%s msg="%s"' % (time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()), level, message), flush=True)


def fatal(message):
    log("fatal", message)
    sys.exit(1)


def configuration(mode):
    options = {}
    if os.path.exists(CONFIG):
        if os.stat(CONFIG).st_mode & 0o077:
            fatal("stand-in: %s may hold a password, and others can read it" % CONFIG)
        for line in open(CONFIG):
            if line.strip() and not line.startswith("#"):
                key, value = line.split(":", 1)
                options[key.strip()] = value.strip().strip('"').replace('\\"', '"').replace("\\\\", "\\")
    for key in options:
        if key not in OPTIONS[mode]:
            fatal("flag provided but not defined: -%s" % key)
    return options


def token_of(options, key="token-file"):
    return open(options[key]).read().strip() if key in options else ""


def merge(value, patch):
    for key, wanted in patch.items():
        if wanted is None:
            value.pop(key, None)
        elif isinstance(wanted, dict):
            merge(value.setdefault(key, {}), wanted)
        else:
            value[key] = wanted


def post(url, body):
    with urllib.request.urlopen(url.replace("https:", "http:"), json.dumps(body).encode(), 4) as answer:
        return json.load(answer)


class Refusal(Exception):
    """An HTTP status and its reason."""


class FileStore:
    def __init__(self, file):
        os.makedirs(os.path.dirname(file), exist_ok=True)
        self.file = file

    def load(self):
        return (json.load(open(self.file)) if os.path.exists(self.file) else None), None

    def save(self, state, _revision):
        temporary = "%s.%s" % (self.file, secrets.token_hex(4))
        with open(temporary, "w") as out:
            json.dump(state, out)
        os.rename(temporary, self.file)
        return True

    def add_member(self, _name, _address):
        raise Refusal(503, "etcd disabled")

    def remove_member(self, _name):
        pass


class EtcdStore:
    KEY = base64.b64encode(b"state").decode()

    def __init__(self, options, members):
        """members: those of the cluster that it joins; None to found one, or to go on with the data on the disk."""
        name, peer = options["node-name"], "http://%s:2380" % options["node-ip"]
        etcd = subprocess.Popen([
            "setpriv", "--pdeathsig", "KILL", "etcd", "--name", name, "--data-dir", DATA + "/etcd", "--logger", "zap", "--log-level", "error",
            "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", members or "%s=%s" % (name, peer),
            "--initial-cluster-state", "existing" if members else "new", "--auto-compaction-retention", "1m"])
        threading.Thread(target=self.await_removal, args=(etcd,), daemon=True).start()

    @staticmethod
    def await_removal(etcd):
        """etcd ends well only when it has been removed."""
        if etcd.wait() != 0:
            os._exit(1)
        open(DATA + "/etcd/tombstone", "w").close()

    @staticmethod
    def call(path, **body):
        return post("http://127.0.0.1:2379/v3/" + path, body)

    def load(self):
        for found in self.call("kv/range", key=self.KEY).get("kvs", []):
            return json.loads(base64.b64decode(found["value"])), found["mod_revision"]
        return None, "0"

    def save(self, state, revision):
        put = {"key": self.KEY, "value": base64.b64encode(json.dumps(state).encode()).decode()}
        unchanged = {"key": self.KEY, "target": "MOD", "mod_revision": revision}
        return self.call("kv/txn", compare=[unchanged], success=[{"request_put": put}]).get("succeeded")

    def add_member(self, name, address):
        peers, members = ["http://%s:2380" % address], self.call("cluster/member/list")["members"]
        if any(one.get("name") == name for one in members):
            raise Refusal(409, "duplicate node name found")
        if all(one["peerURLs"] != peers for one in members):
            members = self.call("cluster/member/add", peerURLs=peers)["members"]
        return ",".join("%s=%s" % (one.get("name", name), one["peerURLs"][0]) for one in members)

    def remove_member(self, name):
        for one in self.call("cluster/member/list")["members"]:
            if one.get("name") == name:
                self.call("cluster/member/remove", ID=one["ID"])


def insist(what, action):
    while True:
        try:
            return action()
        except (OSError, Refusal) as failure:
            log("info", "Waiting for %s: %s" % (what, failure))
            time.sleep(1)


def open_store(options, token):
    """Data on the disk goes before options, and moves only from the file to etcd."""
    endpoint, own = options.get("datastore-endpoint"), FileStore(DATA + "/state.db")
    first = {"token": token, "nodes": {}, "pods": {}, "passwords": {}, "heard": {}, "made": 0, "own": OWN_PODS}
    if os.path.isdir(DATA + "/etcd/member"):
        store, first = EtcdStore(options, None), own.load()[0] or first
    elif endpoint:
        if not endpoint.startswith(("mysql://", "postgres://", "http://", "https://", "nats://")):
            fatal("starting kubernetes: preparing server: unsupported datastore %s" % endpoint.split(":")[0])
        store = FileStore(os.path.join(os.environ.get("K3S_STORES", "/tmp/k3s-stores"), hashlib.sha256(endpoint.encode()).hexdigest()))
    elif "server" in options:
        wish = {"name": options["node-name"], "address": options["node-ip"], "token": token}
        store = EtcdStore(options, insist("the server", lambda: post(options["server"] + "/member", wish)))
    elif "cluster-init" in options:
        store, first = EtcdStore(options, None), own.load()[0] or first
    else:
        store = own
    state, revision = insist("the datastore", store.load)
    if state is None:
        store.save(first, revision)
    elif state["token"] != token:
        fatal("starting kubernetes: preparing server: bootstrap data already found and encrypted with different token")
    return store


def open_nodes(state):
    return [name for name, node in state["nodes"].items() if not node["spec"].get("unschedulable") and not node["spec"].get("taints")]


def add_pod(state, node, app="web", namespace="default", refusals=0):
    state["made"] += 1
    name = "%s-%d" % (app, state["made"])
    owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": app, "uid": app, "controller": True}
    state["pods"][name] = {
        "kind": "Pod", "apiVersion": "v1", "spec": {"nodeName": node, "containers": []}, "status": {"phase": "Running"}, "refusals": refusals,
        "metadata": {"name": name, "namespace": namespace, "uid": name, "ownerReferences": [owner]}}


def register(state, said):
    name = said["name"]
    if state["passwords"].setdefault(name, said["password"]) != said["password"]:
        raise Refusal(403, "Node password rejected")
    state["heard"][name] = time.time()
    if name not in state["nodes"]:
        taints = [dict(zip(("key", "effect"), said["taint"].split(":")))] if said.get("taint") else []
        state["nodes"][name] = {
            "kind": "Node", "apiVersion": "v1", "metadata": {"name": name, "uid": name, "labels": {"kubernetes.io/hostname": name}},
            "spec": {"taints": taints}}
        if state["own"]:
            add_pod(state, name, state["own"].pop(), "kube-system")


def serve(store, tokens, address):
    lock = threading.Lock()

    class Door(http.server.BaseHTTPRequestHandler):
        def log_message(self, *_):
            pass

        def answer(self, code, body):
            text = json.dumps(body).encode()
            self.send_response(code)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(text)))
            self.end_headers()
            self.wfile.write(text)

        def carry_out(self):
            text = self.rfile.read(int(self.headers.get("Content-Length") or 0))
            said = json.loads(text) if self.command in ("PATCH", "POST") else None
            try:
                while True:
                    with lock:
                        state, revision = store.load()
                        before = json.dumps(state)
                        code, body = getattr(self, self.command.lower())(state, said)
                        if json.dumps(state) == before or store.save(state, revision):
                            break
                if self.command == "DELETE" and body.get("kind") == "Node":
                    name = body["metadata"]["name"]
                    threading.Thread(target=insist, args=("etcd", lambda: store.remove_member(name)), daemon=True).start()
            except Refusal as refusal:
                code, body = self.refusal(*refusal.args)
            except OSError:
                code, body = self.refusal(503, "ServiceUnavailable")
            self.answer(code, body)

        do_GET = do_PATCH = do_DELETE = do_POST = carry_out

        @staticmethod
        def refusal(code, reason):
            return code, {"kind": "Status", "apiVersion": "v1", "status": "Failure", "reason": reason, "code": code, "message": reason}

        def thing(self, state):
            """The table and the name that a path means."""
            words = self.path.split("?")[0].strip("/").split("/")[2:]
            if words[:1] == ["namespaces"]:
                words = words[2:]
            table, name = state[words[0]] if words[:1] in (["nodes"], ["pods"]) else {}, words[1] if len(words) > 1 else None
            if name is not None and name not in table:
                raise Refusal(404, "NotFound")
            return table, name

        def get(self, state, _):
            path, _, query = self.path.partition("?")
            if path in RESOURCES:
                return 200, RESOURCES[path]
            for name, node in state["nodes"].items():
                ready = "True" if time.time() - state["heard"][name] < NOT_READY_AFTER else "Unknown"
                node["status"] = {"conditions": [{"type": "Ready", "status": ready}]}
            table, name = self.thing(state)
            if name is not None:
                return 200, table[name]
            selected = list(table.values())
            for key, value in urllib.parse.parse_qsl(query):
                if key == "labelSelector":
                    selected = [one for one in selected if value in one["metadata"].get("labels", {})]
                if key == "fieldSelector":
                    selected = [one for one in selected if value.split("=")[1] in (one["spec"].get("nodeName"), one["metadata"]["name"])]
            return 200, {"kind": "PodList" if "/pods" in path else "NodeList", "apiVersion": "v1", "metadata": {}, "items": selected}

        def patch(self, state, said):
            table, name = self.thing(state)
            merge(table[name], said)
            return 200, table[name]

        def delete(self, state, _):
            table, name = self.thing(state)
            if table[name].get("refusals"):
                table[name]["refusals"] -= 1
                return self.refusal(500, "InternalError")
            gone = table.pop(name)
            if gone["kind"] == "Node":
                del state["passwords"][name]
            elif open_nodes(state):
                add_pod(state, open_nodes(state)[0], gone["metadata"]["ownerReferences"][0]["name"], gone["metadata"]["namespace"])
            return 200, gone

        def post(self, state, said):
            if self.path == "/pod":
                if said["node"] not in open_nodes(state):
                    raise Refusal(409, "Conflict")
                add_pod(state, said["node"], refusals=said.get("refusals", 0))
            elif said["token"] not in tokens:
                raise Refusal(401, "Unauthorized")
            elif self.path == "/member":
                return 200, store.add_member(said["name"], said["address"])
            elif "password" in said:
                register(state, said)
            elif said["name"] in state["nodes"]:
                state["heard"][said["name"]] = time.time()
            return 200, {}

    listening = http.server.ThreadingHTTPServer((address, 6443), Door)
    threading.Thread(target=listening.serve_forever, daemon=True).start()


def notify_ready() -> None:
    """As K3s, only once a server has answered: until then a unit of Type=notify keeps systemctl waiting."""
    path = os.environ.get("NOTIFY_SOCKET")
    if path:
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
            systemd.sendto(b"READY=1", "\0" + path[1:] if path.startswith("@") else path)


def start_container() -> None:
    """One for each machine. It outlives K3s, as those of pods do."""
    if subprocess.run(["pgrep", "-f", "^" + SHIM], stdout=subprocess.DEVNULL).returncode:
        subprocess.Popen([SHIM, "-c", "(exec -a container sleep 1d); :"], executable="/bin/bash", start_new_session=True)


def write_credentials(store: "FileStore | EtcdStore", agent_token: str) -> None:
    """The datastore keeps the first agent token for good."""
    state, revision = store.load()
    if "agent-token" not in state:
        store.save({**state, "agent-token": agent_token}, revision)
    elif os.path.exists(CREDENTIALS) and open(CREDENTIALS).read() != state["agent-token"]:
        fatal("%s is newer than the datastore" % CREDENTIALS)
    os.makedirs(os.path.dirname(CREDENTIALS), 0o700, exist_ok=True)
    with open(CREDENTIALS, "w") as out:
        out.write(agent_token)


def kubelet(options, url, token):
    """Registers once, so a node that is deleted stays away until K3s starts again."""
    if not os.path.exists(PASSWORD):
        os.makedirs(os.path.dirname(PASSWORD), exist_ok=True)
        with open(os.open(PASSWORD, os.O_WRONLY | os.O_CREAT, 0o600), "w") as out:
            out.write(secrets.token_hex(16))
    own = {"name": options["node-name"], "token": token}
    insist("the server", lambda: post(url + "/join", dict(own, password=open(PASSWORD).read(), taint=options.get("node-taint"))))
    notify_ready()
    start_container()
    while True:
        time.sleep(3)
        insist("the server", lambda: post(url + "/join", own))


def server(options):
    token = token_of(options)
    store = open_store(options, token)
    address = options["node-ip"]
    agent_token = token_of(options, "agent-token-file") or token
    insist("the datastore", lambda: write_credentials(store, agent_token))
    serve(store, [token, agent_token], address)
    mode = int(options.get("write-kubeconfig-mode", "600"), 8)
    with open(os.open(KUBECONFIG, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, mode), "w") as out:
        json.dump({"apiVersion": "v1", "kind": "Config", "current-context": "default",
                   "clusters": [{"name": "default", "cluster": {"server": "http://%s:6443" % address}}],
                   "contexts": [{"name": "default", "context": {"cluster": "default", "user": "default"}}],
                   "users": [{"name": "default", "user": {}}]}, out)
    log("info", "k3s is up and running")
    kubelet(options, "http://%s:6443" % address, token)


def agent(options):
    token = token_of(options)
    if not token:
        fatal("--token is required")
    if "server" not in options:
        fatal("--server is required")
    log("info", "Starting k3s agent")
    kubelet(options, options["server"], token)


def main():
    words = sys.argv[1:]
    if words == ["--version"]:
        own = os.path.basename(sys.argv[0])
        print("k3s version %s (00000000)\ngo version go1.22.2" % (own[4:] if own.startswith("k3s-v") else "v1.30.4+k3s1"))
    elif words and words[0] == "kubectl":
        os.execvp("kubectl", words)
    elif words and words[0] in OPTIONS:
        if os.geteuid():
            fatal("%s requires additional privilege if not run with --rootless" % words[0])
        signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
        {"server": server, "agent": agent}[words[0]](configuration(words[0]))
    else:
        print("No help topic for '%s'" % " ".join(words))
        sys.exit(3)


if __name__ == "__main__":
    main()
