# shellcheck shell=bash
# Sourced by packer/cluster: from an image to machines that are one cluster, and the saved state from which they go on the next time.
# It uses the options of `start`.
# shellcheck disable=SC2154

# saved_cluster IMAGE: where the state of such a cluster is kept. Another image, or other machines, are another cluster.
saved_cluster() { echo "$BATON_CACHE/machines/$(stat -c '%Y %s' "$1" | cat - <(echo "$1 $count $controllers $memory $firmware plain=$plain agents=$agents") | sha256sum | cut -c1-16)"; }

found_cluster() {
  local saved began=$SECONDS
  saved=$(saved_cluster "$1")
  [ -z "$fresh" ] || rm -rf "$saved"
  if [ -d "$saved" ]; then
    go_on_from "$saved"
    say "$count machines go on after $((SECONDS - began)) s"
    return
  fi
  make_machines "$1"
  say "$count machines take commands after $((SECONDS - began)) s"
  [ -z "$agents" ] || found_by_agents
  if [ -z "$plain" ]; then
    await_cluster 900
    say "they are one cluster after $((SECONDS - began)) s"
  fi
  save_cluster "$saved"
}

make_machines() {
  local number name accelerator accounts=
  accelerator=$(accelerator "$architecture")
  # The last machine does the accounting, where the image has what that takes.
  [ -n "$plain$agents" ] || ! grep -qs '^slurmdbd' "${1%.qcow2}.packages" || ! grep -qs '^mariadb-server' "${1%.qcow2}.packages" || accounts=n$count
  mkdir -p "$machines"
  ssh-keygen -q -t ed25519 -N '' -C machines -f "$machines/key"
  dd if=/dev/urandom of="$machines/munge.key" bs=128 count=1 2>/dev/null
  # Their network is a multicast address on the loopback interface.
  echo $((20000 + RANDOM % 10000)) >"$machines/network"
  for ((number = 1; number <= count; number++)); do
    name=n$number
    mkdir -p "$machines/$name/seed"
    # Two cores for those that run jobs, or if there are only two machines: each costs a little, also when it has nothing to do.
    echo "$memory $accelerator $((number > controllers || controllers == count || count == 2 ? 2 : 1)) $architecture $firmware" >"$machines/$name/hardware"
    qemu-img create -q -f qcow2 -F qcow2 -b "$1" "$machines/$name/disk.qcow2"
    seed "$name" "$accelerator"
    power_on "$name"
  done
  for name in $(names); do await_machine "$name" 900; done
}

# seed NAME ACCELERATOR: what cloud-init reads. The configuration is a site's own, the same on all.
seed() {
  local home=$machines/$1 service=slurmd
  [ "${1#n}" -gt "$controllers" ] || service=baton
  . "$here/lib/seed.sh"
  {
    seed_user_data "$1" "$machines/key.pub"
    echo 'write_files:'
    # Where machine code is translated once more the optimizing compiler costs more than it brings, and everything takes its time.
    [ "$2" != tcg ] || seed_file /etc/default/baton <<'Y'
BATON_JAVA_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:ThreadPriorityPolicy=0"
BATON_ELECTION=3000
Y
    if [ -z "$plain$agents" ]; then
      seed_file /etc/munge/munge.key munge 0400 <"$machines/munge.key"
      seed_file /etc/slurm/slurm.conf < <(slurm_conf)
      printf 'ConstrainCores=yes\nConstrainRAMSpace=yes\n' | seed_file /etc/slurm/cgroup.conf
      baton_conf "$1" | seed_file /etc/baton/baton.yaml
      [ "$1" != "$accounts" ] || slurmdbd_conf | seed_file /etc/slurm/slurmdbd.conf slurm 0600
    fi
    echo 'runcmd:'
    echo '  - [useradd, --uid, "2001", --create-home, --shell, /bin/bash, alice]'
    [ -n "$agents" ] || echo "  - 'for i in \$(seq $count); do echo \"10.77.0.\$i n\$i\"; done >>/etc/hosts'"
    if [ "$1" = "$accounts" ]; then
      echo '  - [systemctl, enable, --now, mariadb]'
      echo '  - [mariadb, -e, "CREATE DATABASE slurm; CREATE USER slurm@localhost IDENTIFIED VIA unix_socket; GRANT ALL ON slurm.* TO slurm@localhost"]'
      echo '  - [systemctl, enable, --now, --no-block, slurmdbd]'
    fi
    [ -n "$plain$agents" ] || echo "  - [systemctl, enable, --now, --no-block, $service]"
    # Its work is done then, and takes half a minute of each start.
    echo '  - [touch, /etc/cloud/cloud-init.disabled]'
  } >"$home/seed/user-data"
  echo "instance-id: $1" >"$home/seed/meta-data"
  cat >"$home/seed/network-config" <<Y
version: 2
ethernets:
  admin:
    match: {macaddress: "52:54:00:76:00:$(printf %02x "${1#n}")"}
    dhcp4: true
    link-local: []
  cluster:
    match: {macaddress: "52:54:00:77:00:$(printf %02x "${1#n}")"}
    addresses: [$(address_of "$1")/24]
    link-local: []
Y
  xorriso -as mkisofs -quiet -V cidata -J -R -o "$home/seed.iso" "$home/seed" 2>/dev/null
}

# found_by_agents: with the commands of docs/admin/agents.md.
found_by_agents() {
  local name token k3s
  for name in $(names); do on "$name" cloud-init status --wait </dev/null >/dev/null || true; done
  k3s=$(on n1 'ls /usr/local/bin' </dev/null | sed -n 's/^k3s-//p')
  # Without KVM, a controller that shares its core with an agent and etcd needs over 10 s for its first job.
  printf '%s\n' MessageTimeout=60 MinJobAge=86400 DefMemPerCPU=50 'PartitionName=main Nodes=ALL Default=YES OverSubscribe=FORCE:4' | on n1 'cat >/root/lines'
  baton_on n1 agent found --cluster machines --endpoint "$(address_of n1)" --conf-lines /root/lines </dev/null
  for name in $(names | tail -n +2); do
    token=$(baton_on n1 agent add "$name" --roles "$(roles_of "$name")" </dev/null | grep -oE 'batonm1[.][A-Za-z0-9_=-]+')
    baton_on "$name" agent join --token-file - <<<"$token"
  done
  baton_on n1 agent roles n1 "$(roles_of n1)" </dev/null
  [ -z "$k3s" ] || baton_on n1 agent set --k3s-version "$k3s" </dev/null
}

roles_of() {
  if [ "${1#n}" -gt "$controllers" ]; then
    echo "node${k3s:+,k3s-agent}"
  elif [ "$controllers" -lt "$count" ]; then
    echo "controller${k3s:+,k3s-server}"
  else
    echo "controller,node${k3s:+,k3s-server}"
  fi
}

slurm_conf() {
  local number
  echo ClusterName=machines
  for ((number = 1; number <= controllers; number++)); do echo "SlurmctldHost=n$number(10.77.0.$number)"; done
  # Controllers run no jobs where there are other machines for them: losing one is to cost none.
  cat <<Y
SlurmUser=slurm
StateSaveLocation=/var/lib/slurm/slurmctld
SlurmdSpoolDir=/var/lib/slurm/slurmd
ProctrackType=proctrack/cgroup
TaskPlugin=task/cgroup,task/affinity
JobAcctGatherType=jobacct_gather/cgroup
SelectType=select/cons_tres
SelectTypeParameters=CR_Core_Memory
SlurmdParameters=config_overrides
DefMemPerCPU=50
ReturnToService=2
SlurmdTimeout=120
MinJobAge=86400
NodeName=n[$((controllers < count ? controllers + 1 : 1))-$count] CPUs=2 RealMemory=$((memory * 3 / 4))
PartitionName=main Nodes=ALL Default=YES OverSubscribe=FORCE:4
Y
  [ -z "$accounts" ] || printf 'AccountingStorageType=accounting_storage/slurmdbd\nAccountingStorageHost=%s\n' "$accounts"
}

slurmdbd_conf() { printf 'DbdHost=%s\nSlurmUser=slurm\nStorageType=accounting_storage/mysql\nStorageUser=slurm\nStorageLoc=slurm\n' "$accounts"; }

baton_conf() {
  local number list=
  for ((number = 1; number <= controllers; number++)); do list+=${list:+,}n$number=10.77.0.$number:6900; done
  printf 'data: /var/lib/baton\nhttp: 127.0.0.1:8080\nstandby: false\n'
  [ "$controllers" = 1 ] || printf "id: %s\npeers: %s\n" "$1" "$list"
}

# await_cluster SECONDS: until all nodes take jobs, and all controllers are ready.
await_cluster() {
  local deadline=$((SECONDS + $1)) nodes=$((count - controllers)) name
  [ $nodes -gt 0 ] || nodes=$count
  until [ "$(on n1 "sinfo -h -t idle -o %D" </dev/null 2>/dev/null | awk '{ n += $1 } END { print n + 0 }')" = $nodes ]; do
    [ $SECONDS -lt $deadline ] || die "they are no cluster within $1 s: packer/cluster exec 1 journalctl -u baton"
    sleep 2
  done
  for name in $(names | head -n "$controllers"); do
    until is_ready "$name"; do
      [ $SECONDS -lt $deadline ] || die "$name has no controller within $1 s: packer/cluster exec $name journalctl -u baton"
      sleep 2
    done
  done
}

# save_cluster DIRECTORY: all stand still before the first is saved, so that none has heard what another has not said.
save_cluster() {
  local name
  for name in $(names); do on "$name" sync </dev/null; done
  for name in $(names); do monitor "$name" stop; done
  rm -rf "$1.part"
  mkdir -p "$1.part"
  for name in $(names); do
    monitor "$name" 'savevm ready'
    power_off "$name"
  done
  cp -r --sparse=always --reflink=auto "$machines/." "$1.part"
  mv "$1.part" "$1"
  resume
}

go_on_from() {
  mkdir -p "$machines"
  cp -r --sparse=always --reflink=auto "$1/." "$machines"
  resume
}

resume() {
  local name
  for name in $(names); do power_on "$name" ready; done
  for name in $(names); do
    await_machine "$name" 300
    set_clock "$name"
  done
  [ -n "$plain" ] || await_cluster 300
}
