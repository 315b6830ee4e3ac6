# shellcheck shell=bash
# Sourced by `cluster`: the configuration files of a test cluster. It uses the caller's
# dir, nodes, cpus, memory, controllers.
# shellcheck disable=SC2154

# What a test cluster says unless a --set line names the same key: the least that runs without
# cgroups, systemd and an accounting daemon, in every release from 22.05 to 26.05.
default_settings() {
  cat <<X
ClusterName=${1//[^a-z0-9]/}
SlurmUser=slurm
AuthType=auth/munge
AuthInfo=socket=$dir/munge/socket
CredType=cred/munge
SlurmctldPort=6817
StateSaveLocation=$dir/state
SlurmdSpoolDir=$dir/spool/%n
SlurmctldPidFile=/run/slurmctld.pid
SlurmdPidFile=/run/slurmd-%n.pid
SlurmctldLogFile=$dir/log/slurmctld.log
SlurmdLogFile=$dir/log/slurmd-%n.log
SlurmdDebug=verbose
SlurmctldDebug=verbose
MailProg=/bin/true
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
MpiDefault=none
PropagateResourceLimits=NONE
ReturnToService=2
SlurmdParameters=config_overrides
SchedulerParameters=bf_interval=2
SelectType=select/cons_tres
SelectTypeParameters=CR_Core_Memory
X
}

# has_key KEY LINE...: whether one of the lines sets the key.
has_key() {
  local key=${1,,} line
  shift
  for line in "$@"; do
    line=${line,,}
    [ "${line%%=*}" != "$key" ] || return 0
  done
  return 1
}

controller_host() {
  if [ "$1" = 1 ]; then echo ctl; else echo "ctl$1"; fi
}

# Not in the order in which slurmctld counts nodes, as at every third site: it goes by their names.
node_lines() {
  local i
  for ((i = nodes; i >= 1; i--)); do
    echo "NodeName=n$i NodeHostname=n$i Port=$((6820 + i)) Sockets=1 CoresPerSocket=$cpus" \
      "ThreadsPerCore=1 RealMemory=$memory State=UNKNOWN"
  done
}

# print_slurm_conf NAME LINE...: slurm.conf from the defaults, with LINEs replacing or adding.
print_slurm_conf() {
  local name=$1 line i
  shift
  while read -r line; do
    has_key "${line%%=*}" "$@" || echo "$line"
  done < <(default_settings "$name")
  for ((i = 1; i <= controllers; i++)); do echo "SlurmctldHost=$(controller_host "$i")"; done
  # Several controllers in one network namespace each listen on their own address.
  [ "$controllers" = 1 ] || has_key CommunicationParameters "$@" ||
    echo "CommunicationParameters=NoCtldInAddrAny"
  has_key NodeName "$@" || node_lines
  [ $# = 0 ] || printf '%s\n' "$@"
  has_key PartitionName "$@" ||
    echo "PartitionName=main Nodes=ALL Default=YES MaxTime=INFINITE State=UP"
}

# Sets `releases` to Debian's, and to the others whose roots this machine has.
find_releases() {
  local release root
  releases=(22.05 24.11 26.05)
  for release in "${unpackaged_releases[@]}"; do
    find_root "$release"
    [ ! -e "$root" ] || releases+=("$release")
  done
}

# write_release_conf GRES-LINE...: one directory per release, because cgroup.conf is looked for beside
# slurm.conf and its keys differ: CgroupPlugin=disabled came with 24.05, before that an empty file serves.
# Lines of gres.conf name devices without a path: eight of each node are made, which are no real ones.
write_release_conf() {
  local release releases line number
  [ $# = 0 ] || mkdir -p "$dir/devices"
  for ((number = 0; $# > 0 && number < 8; number++)); do mknod -m 666 "$dir/devices/gpu$number" c 240 "$number"; done
  find_releases
  mkdir -p "${releases[@]/#/$dir/conf/}"
  for release in "${releases[@]}"; do
    ln -sfn ../slurm.conf "$dir/conf/$release/slurm.conf"
    if ! is_at_least "$release" 24.05; then : >"$dir/conf/$release/cgroup.conf"; else
      echo "CgroupPlugin=disabled" >"$dir/conf/$release/cgroup.conf"
    fi
    for line in "$@"; do echo "${line/File=/File=$dir/devices/}"; done >"$dir/conf/$release/gres.conf"
  done
}

write_hosts() {
  local i
  {
    echo "127.0.0.1 localhost"
    for ((i = 1; i <= controllers; i++)); do echo "10.77.0.$i $(controller_host "$i")"; done
    for ((i = 1; i <= nodes; i++)); do echo "10.77.1.$i n$i"; done
    echo "10.77.0.99 login"
  } >"$dir/etc/hosts"
}

# Users alice and bob exist inside the cluster only: the machine's own files stay as they are.
write_users() {
  local release releases root user
  find_releases
  for release in "${releases[@]}"; do
    find_root "$release"
    [ -e "$root/etc/passwd" ] || continue
    cp "$root/etc/passwd" "$dir/etc/passwd-$release"
    cp "$root/etc/group" "$dir/etc/group-$release"
    for user in alice:2001 bob:2002; do
      echo "${user%:*}:x:${user#*:}:${user#*:}::$dir/home/${user%:*}:/bin/bash" >>"$dir/etc/passwd-$release"
      echo "${user%:*}:x:${user#*:}:" >>"$dir/etc/group-$release"
    done
  done
}
