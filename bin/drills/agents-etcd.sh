# shellcheck shell=bash
# Sourced by `agents`: K3s' stand-in with a real etcd behind its servers. One user's pod must outlive all changes.
# shellcheck disable=SC2154,SC2317  # the caller's work and baton; check and until_true call functions

embedded_etcd() {
  local host server=n1 version=v1.30.4+k3s1 next=v1.31.2+k3s1 id generation
  install_k3s() { on "$1" sh -c "for v in $version $next; do install -m 755 '$bin/lib/k3s-stand-in.py' /usr/local/bin/k3s-\$v; done"; }
  kube() { on "$server" env KUBECONFIG=/etc/rancher/k3s/k3s.yaml kubectl "$@"; }
  agent() { on n4 "$baton" agent "$@"; }
  is_refused() { agent "$@"; [ $? = 4 ]; }
  ready_nodes() { kube get nodes -o 'custom-columns=:.status.conditions[0].status,:.metadata.labels.baton-install' | grep -cE '^True +[0-9a-f]+$' | grep -x "$1"; }
  pod_node() { kube get pods -A -o custom-columns=:.metadata.name,:.spec.nodeName | awk '/^web/ { print $2 }' | grep .; }
  members() { on "$server" etcdctl member list | cut -d, -f3 | sort | xargs | grep -x "$1" && pod_node && all_well 5; }

  for host in n1 n2 n3 n4 n5; do install_k3s "$host"; done
  on n4 sh -c 'mkdir -p /etc/rancher/k3s; echo "debug: true" >/etc/rancher/k3s/config.yaml'
  agent roles n1 controller,node,k3s-server >/dev/null
  for host in n4 n5; do agent roles "$host" node,k3s-agent >/dev/null; done
  agent set --k3s-version "$version" --k3s-exclusive main >/dev/null
  check "K3s with one server" until_true 60 ready_nodes 3
  check "  the site's config.yaml is kept" on n4 grep debug /etc/rancher/k3s/config.yaml.before-agent
  check "  its own pods drain no node" on n4 timeout 30 srun -N5 true
  echo postgres://db/k3s >"$work/datastore"
  check "  another datastore" is_refused set --k3s-datastore-file "$work/datastore"
  check "  the only server's role" is_refused roles n1 controller,node
  check "  two releases at once" is_refused set --k3s-version v1.32.0+k3s1

  # a pod comes to n5 just as a job does, and two evictions fail
  agent set --k3s-exclusive '' >/dev/null
  id=$(on n4 sbatch --parsable -w n5 -o /dev/null --wrap 'sleep 300')
  until_true 30 on n1 python3 -c "import urllib.request as r; r.urlopen('http://$(address_of n1):6443/pod', b'{\"node\": \"n5\", \"refusals\": 2}')"
  kube cordon n5 >/dev/null
  agent set --k3s-exclusive main >/dev/null
  has_moved() { pod_node | grep -x n4; }
  check "  a failed drain is repeated" until_true 60 has_moved
  on n4 scancel "$id"
  stays_cordoned() { kube get node n5 -o custom-columns=:.spec.unschedulable,:.metadata.labels.baton-job | grep -E 'true +<none>'; }
  check "  a cordon by hand stays" until_true 30 stays_cordoned
  agent roles n1 controller,node,k3s-server,k3s-agent >/dev/null
  is_open() { kube get node n1 -o 'custom-columns=:.spec.taints[*].key' | grep -x '<none>'; }
  check "  a role ends a taint" until_true 30 is_open

  warns() { agent roles n2 controller,node,k3s-server 2>&1 | grep 'odd number'; }
  check "two servers" warns
  agent roles n5 node,k3s-server >/dev/null
  check "three servers" until_true 120 members 'n1 n2 n5'
  has_new_token() { for host in n1 n2 n5; do on "$host" grep -q changed /etc/rancher/k3s/config.yaml || return; done; members 'n1 n2 n5'; }
  until_true 30 agent rotate k3s
  check "  another agent token" until_true 120 has_new_token
  has_mesh_keys() { status | jq -e --arg n "$1" '.mesh_keys == $n' && members 'n1 n2 n5'; }
  generation=$(status | jq -r .mesh_keys)
  agent rotate mesh --linger 1 >/dev/null
  check "  new mesh keys" until_true 120 has_mesh_keys $((generation + 1))
  agent set --k3s-version "$next" >/dev/null
  upgraded() { status | jq -e --arg v "$next" '[.machines[].checks[] | select(.name == "k3s") | .detail | endswith($v)] | length == 4 and all'; }
  check "  upgraded in turn" until_true 120 upgraded
  comes_back() { reinstall n5 && install_k3s n5 && join n5 n5 --replace && until_true 90 ready_nodes 4 && until_true 60 members 'n1 n2 n5'; }
  check "  one is reinstalled" comes_back
  server=n2
  agent roles n1 controller,node,k3s-agent >/dev/null 2>&1
  check "  the first one leaves" until_true 120 members 'n2 n5'
  stop_agent n5
  agent roles n5 node >/dev/null
  reboot n5
  check "  and the second, rebooting" until_true 120 members n2
  check "  its containers have ended" until_true 30 on n5 sh -c '! pgrep -f ^container'
  check "  those of the others run" on n1 pgrep -f ^container
  agent set --k3s-exclusive '' >/dev/null
}
