# shellcheck shell=bash
# Sourced by `agents`: what happens to a cluster's machines in a month, with a job on every node all the while.
# shellcheck disable=SC2154,SC2317  # the caller's name, work and baton; check and until_true call functions

write_witness() {
  cat >"$work/witness" <<'X'
#!/bin/bash
echo "$SLURM_JOB_ID" >>"$1/starts"
until [ -e "$1/over" ]; do sleep 1; done
echo "$SLURM_JOB_ID" >>"$1/ends"
X
}

# across NODES VICTIMS COMMAND...: a job runs on each of the nodes during the command. Each must come to its end once. Only
# those on the victims, which lose power, may start a second time.
across() {
  local nodes=$1 victims=$2 marks node id ids=() began=$SECONDS status=0
  shift 2
  marks=$(mktemp -d "$work/marks.XXXXXX")
  for node in $nodes; do
    id=$(on n4 sbatch --parsable -w "$node" -o /dev/null "$work/witness" "$marks") || return 1
    ids+=("$id")
    echo "$id" >>"$marks/due"
    [[ " $victims " != *" $node "* ]] || echo "$id" >>"$marks/due"
  done
  all_started() { [ "$(wc -l <"$marks/starts")" = ${#ids[@]} ]; }
  all_completed() { on n4 squeue -h -t all -j "$(IFS=,; echo "${ids[*]}")" -o %T | grep -cx COMPLETED | grep -x ${#ids[@]}; }
  # As under slurmctld, a script is not missed within 20 s of its launch. Real machines take longer to boot.
  until_true 60 all_started && { [ -z "$victims" ] || sleep 18; } && "$@" || status=1
  touch "$marks/over"
  if [ $status = 0 ] && until_true 180 all_completed && diff <(sort "$marks/due") <(sort "$marks/starts") &&
    diff <(sort -u "$marks/due") <(sort "$marks/ends"); then
    echo "${#ids[@]} jobs, each ended once; $((SECONDS - began)) s"
  else
    on n4 "$baton" agent status
    on n4 sinfo -R
    on n4 scancel -u root
    return 1
  fi
}

reboot() {
  local host
  for host; do hosts cut "$name" "$host"; done
  sleep 2 # boot times count in seconds
  for host; do
    hosts boot "$name" "$host"
    run_agent "$host"
  done
}

# The leader remembers a report for a minute, so the machine's own agent is asked too.
is_well() { on "$1" sh -c 'grep -q slurmd /run/baton-agent/checks && ! grep -v ^good /run/baton-agent/checks'; }
come_back() {
  local host
  for host; do until_true 150 is_well "$host" || return 1; done
  until_true 90 all_well 5
}
reboot_and_come_back() { reboot "$@" && come_back "$@"; }

# shellcheck disable=SC2016  # expanded on the host
stop_agent() { on "$1" sh -c 'pid=$(cat /run/baton-agent.pid); kill "$pid"; while kill -0 "$pid" 2>/dev/null; do sleep 0.1; done'; }

# Debian's package enables slurmctld, and systemd starts it before Baton.
slurmctld_starts_first() {
  hosts cut "$name" n1
  hosts boot "$name" n1
  on n1 timeout 10 slurmctld -D >"$work/slurmctld" 2>&1
  run_agent n1
  grep -q runs-on-baton "$work/slurmctld" && come_back n1
}

new_bridge() {
  on n5 sh -c 'ip link add podman0 type bridge && ip address add 10.88.0.1/16 dev podman0 && ip link set podman0 up'
  stop_agent n5
  on n5 rm /run/baton-agent/checks
  run_agent n5
  come_back n5 && ! on n5 grep -E 'is a copy|hardware differs' /var/log/baton/agent.log
}

load_driver() { on n5 sh -c 'mknod /dev/nvidia0 c 1 3 && mknod /dev/nvidia1 c 1 5'; }
gpus_appear() { load_driver && until_true 90 on n4 timeout 20 srun --gres=gpu:2 true; }
misses_gpus() { status_says 'has 0 of 2 GPUs'; }

gpu_drops_out() {
  is_drained() { on n4 sinfo -h -n n5 -o %E | grep 'lacks GPUs'; }
  on n5 rm /dev/nvidia0 /dev/nvidia1 && until_true 30 is_drained && gpus_appear
}

late_driver() {
  local id
  reboot n5
  until_true 90 misses_gpus || return 1
  id=$(on n4 sbatch --parsable --gres=gpu:2 -o /dev/null --wrap true) || return 1
  load_driver
  has_run() { on n4 squeue -h -t all -j "$id" -o %T | grep -x COMPLETED; }
  until_true 180 has_run
}

gpus_removed() {
  reboot n5
  until_true 90 misses_gpus && on n4 "$baton" agent accept-hardware n5 && come_back n5 && until_true 60 on n4 timeout 20 srun -w n5 true
}

# join HOST NAMES [OPTION...]
join() {
  on n4 "$baton" agent add "${@:2}" --json | jq -r .token | sort -u >"$work/token" && on "$1" "$baton" agent join --token-file "$work/token"
}

unused_token() {
  local key
  key=$(on n5 cat /var/lib/baton-agent/mesh)
  on n4 "$baton" agent add n3 --replace && status | jq -e '.machines[] | select(.name == "n3") | .roles == "controller,node"' &&
    { on n5 "$baton" agent join --token-file "$work/token-n5"; [ $? = 4 ]; } && [ "$key" = "$(on n5 cat /var/lib/baton-agent/mesh)" ]
}

reinstall() {
  hosts cut "$name" "$1"
  hosts wipe "$name" "$1"
  hosts boot "$name" "$1"
}
reinstalled_controller() { reinstall n3 && until_true 30 on n4 "$baton" cluster remove n3 && join n3 n3 --replace && come_back n3; }

renamed() {
  on n4 "$baton" agent remove n5 && on n5 hostname gpu1 && join n5 'gpu[0-1]' --for 24h &&
    until_true 60 on n4 timeout 20 srun -w gpu1 true
}

replaced() {
  on n4 "$baton" agent remove 'gpu[0-1]' && reinstall n5 && join n5 n5 && until_true 60 on n4 timeout 20 srun -w n5 true
}

rotation_with_one_off() {
  local before
  before=$(status | jq -r .munge_keys)
  hosts cut "$name" n5
  on n4 "$baton" agent rotate munge --linger 1 && on n4 "$baton" agent rotate mesh --linger 1 || return 1
  is_silent() { [ "$(state_of n5)" = silent ]; }
  until_true 90 is_silent && sleep 5 && status | jq -e '.munge_keys | contains("prepare")' || return 1
  on n4 "$baton" agent rotate munge --without-silent && on n4 "$baton" agent rotate mesh --without-silent || return 1
  is_over() { status | jq -e --arg n $((before + 1)) '.munge_keys == $n and (.mesh_keys | contains("changing") | not)'; }
  until_true 120 is_over && reboot_and_come_back n5
}

# The backup is older than munge's key. It is restored on a node, and two former controllers come back without their data, one with it.
restored() {
  local host before
  before=$(status | jq -r .munge_keys)
  on n4 "$baton" backup "$work/backup" && on n4 "$baton" agent rotate munge --linger 1 || return 1
  is_over() { status | jq -e --arg n $((before + 1)) '.munge_keys == $n'; }
  until_true 90 is_over && come_back n4 && ! on n4 "$baton" restore "$work/backup" --data /var/lib/baton || return 1
  for host in n1 n2 n3; do hosts cut "$name" "$host"; done
  for host in n1 n2 n3; do
    hosts boot "$name" "$host"
    [ "$host" != n3 ] || continue
    on "$host" find /var/lib/baton -mindepth 1 -delete
  done
  stop_agent n5
  on n4 mkdir -p -m 700 /var/lib/baton/lost+found # a new disk
  on n4 "$baton" restore "$work/backup" --data /var/lib/baton || return 1
  # n5 does not know the new controller, and must get no job.
  is_kept_free() { on n4 sinfo -h -n n5 -o %E | grep 'restored controller'; }
  until_true 60 is_kept_free || return 1
  # It must follow although it cannot record the loss, as with a full disk.
  on n5 mkdir -p /var/lib/baton-agent/.lost-groups.new/obstacle
  for host in n1 n2 n3 n5; do run_agent "$host"; done
  until_true 120 on n5 grep ^SlurmctldHost=n4 /etc/slurm/slurm.conf && on n5 rm -r /var/lib/baton-agent/.lost-groups.new || return 1
  is_fenced() { status | grep 'from before a restore'; }
  until_true 120 is_fenced && on n3 find /var/lib/baton -mindepth 1 -delete && come_back n1 n2 n3 n4 n5 && until_true 60 on n4 timeout 20 srun -N5 true
}

agent_starts_during_rotation() {
  local before
  before=$(status | jq -r .mesh_keys)
  stop_agent n5 && on n4 "$baton" agent rotate mesh --linger 1 && run_agent n5 || return 1
  is_over() { status | jq -e --arg n $((before + 1)) '.mesh_keys == $n'; }
  until_true 90 is_over
}

# The job on n5 has an id from after the first restore, and the backup does not know it. The site's lines are unusable by then.
restored_again() {
  local host
  on n4 sbatch -w n5 -o /dev/null --wrap 'exec sleep 777' && until_true 60 on n5 pgrep -fx 'sleep 777' || return 1
  echo 'PartitionName=main Nodes=n9' | cat "$work/lines" - >"$work/unusable"
  on n4 "$baton" agent set --conf-lines "$work/unusable" && until_true 30 on n5 grep 'new slurm.conf is invalid' /run/baton-agent/checks || return 1
  for host in n1 n2 n3 n4; do hosts cut "$name" "$host"; done
  on n5 "$baton" restore "$work/backup" --data /var/lib/baton || return 1
  is_spared() { on n5 sinfo -h -n n5 -o %E | grep -E '[0-9]{6}'; }
  until_true 120 is_spared && on n5 pgrep -fx 'sleep 777'
}

# One job is requeued. The other must not be, and needs the lost step's CPUs for its next one.
second_node_reboots() {
  local requeued kept
  # shellcheck disable=SC2016  # expanded in the job
  requeued=$(on n4 sbatch --parsable -w n4,n5 -o /dev/null --wrap '[ -n "$SLURM_RESTART_COUNT" ] || srun sleep 555') &&
    kept=$(on n4 sbatch --parsable -w n4,n5 --no-requeue -o /dev/null --wrap 'srun sleep 556; srun true') || return 1
  have_run() { on n4 squeue -h -t all -j "$requeued,$kept" -o %T | grep -cx COMPLETED | grep -x 2; }
  until_true 60 on n5 pgrep -f 'sleep 555$' && until_true 60 on n5 pgrep -f 'sleep 556$' && reboot_and_come_back n5 && until_true 180 have_run
}

# After a power cut, slurmd does not know that it has run the job's prolog.
second_node_reboots_between_steps() {
  local id
  has_run() { on n4 squeue -h -t all -j "$id" -O State:,RestartCnt: | grep -x COMPLETED0; }
  printf '%s\n' PrologFlags=Alloc Prolog=/bin/true | cat "$work/lines" - >"$work/with-prolog"
  on n4 "$baton" agent set --conf-lines "$work/with-prolog" && until_true 60 on n4 sh -c 'scontrol show config | grep "= Alloc"' && sleep 10 &&
    id=$(on n4 sbatch --parsable -w n4,n5 -o /dev/null --wrap "until [ -e $work/rebooted ]; do sleep 1; done; srun true") && sleep 10 &&
    reboot_and_come_back n5 && touch "$work/rebooted" && until_true 90 has_run && on n4 "$baton" agent set --conf-lines "$work/lines"
}

life() {
  local host all='n1 n2 n3 n4 n5' others='n1 n2 n3 n4'
  write_witness
  check "slurmctld starts at boot" across "$all" n1 slurmctld_starts_first
  check "a token that is not used" across "$all" '' unused_token
  check "a new bridge" across "$all" '' new_bridge
  check "a GPU driver is installed" across "$all" '' gpus_appear
  check "  and a GPU drops out" across "$all" '' gpu_drops_out
  check "  and is late after a reboot" across "$all" n5 late_driver
  check "  and the GPUs are removed" across "$others" '' gpus_removed
  check "a job's second node reboots" second_node_reboots
  check "  and between two steps" second_node_reboots_between_steps
  check "a node is renamed" across "$others" '' renamed
  check "  and replaced" across "$others" '' replaced
  check "a controller is reinstalled" across "$all" n3 reinstalled_controller
  check "keys rotate with one off" across "$all" n5 rotation_with_one_off
  in_turn() { for host in n2 n3 n4; do reboot_and_come_back "$host" || return 1; done; }
  check "the others reboot in turn" across "$all" 'n2 n3 n4' in_turn
  check "all reboot at once" across "$all" "$all" reboot_and_come_back n1 n2 n3 n4 n5
}

runs_jobs() { until_true 90 on n4 timeout 20 srun -w "$1" true; }
# shellcheck disable=SC2016  # expanded on the host
kill_slurmd() { on "$1" sh -c 'kill -9 "$(cat /run/slurmd.pid)"'; }
# shellcheck disable=SC2016
link_goes_down() { on n5 sh -c 'ip link set "$(wg show interfaces)" down' && runs_jobs n5; }
socket_is_deleted() { on n5 rm /run/munge/munge.socket.2 && until_true 30 on n5 munge -n && runs_jobs n5; }
conf_is_truncated() { on n5 truncate -s 0 /etc/slurm/slurm.conf && kill_slurmd n5 && runs_jobs n5; }

status_says() { status | grep "$1"; }

# A directory in the place of a file makes each write fail, as a full disk does.
# shellcheck disable=SC2016  # expanded on the host
state_is_unwritable() {
  on n5 sh -ec 'cd /run/baton-agent; rm checks munge-restores; mkdir -p checks/obstacle munge-restores/obstacle; kill "$(cat /run/munge/munged.pid)"' &&
    until_true 30 on n5 grep 'round failed' /var/log/baton/agent.log && until_true 60 on n5 munge -n &&
    on n5 rm -r /run/baton-agent/checks /run/baton-agent/munge-restores && come_back n5
}

# The agent starts with no room in its run directory, and must then build a lost interface again.
# shellcheck disable=SC2016  # expanded on the host
run_directory_is_full() {
  stop_agent n5 && on n5 sh -ec 'mount -t tmpfs -o size=4k,mode=700 full /run/baton-agent; head -c 4096 /dev/zero >/run/baton-agent/filler' &&
    run_agent n5 && sleep 15 && runs_jobs n5 && on n5 sh -c 'ip link delete "$(wg show interfaces)"' && runs_jobs n5 &&
    on n5 umount /run/baton-agent && come_back n5
}

# A reload and a rotation must reach the daemons all the same.
pid_files_are_lost() {
  local before
  before=$(status | jq -r .munge_keys)
  is_over() { status | jq -e --arg n $((before + 1)) '.munge_keys == $n'; }
  has_prolog() { on n4 timeout 20 srun -w n5 true | grep -x reloaded; }
  printf '#!/bin/sh\necho print reloaded\n' | install /dev/stdin "$work/task-prolog"
  echo "TaskProlog=$work/task-prolog" | cat "$work/lines" - >"$work/with-task-prolog"
  sleep 11 && on n5 rm /run/slurmd.pid /run/munge/munged.pid && sleep 5 &&
    on n4 "$baton" agent set --conf-lines "$work/with-task-prolog" && until_true 60 has_prolog &&
    on n4 "$baton" agent set --conf-lines "$work/lines" && on n4 "$baton" agent rotate munge --linger 1 && until_true 120 is_over && runs_jobs n5
}

# The list of machines comes in batches, and nothing is set up before the last one.
join_among_many() {
  hosts boot "$name" n6
  on n4 "$baton" agent add 'x[1-90]' --roles login >/dev/null && join n6 n6 >"$work/joined" 2>&1 && grep 'slurmd: good' "$work/joined" &&
    hosts cut "$name" n6 && hosts wipe "$name" n6 && on n4 "$baton" agent remove 'x[1-90],n6' >/dev/null 2>&1
}

topology_is_distributed() {
  knows_switch() { on n4 timeout 20 srun -w n5 printenv SLURM_TOPOLOGY_ADDR | grep -x rack.n5 && on n4 scontrol show topology | grep rack; }
  echo 'SwitchName=rack Nodes=n[1-5]' >"$work/switches"
  echo TopologyPlugin=topology/tree | cat "$work/lines" - >"$work/with-tree"
  on n4 "$baton" agent set --conf-lines "$work/with-tree" && until_true 60 on n5 grep 'slurmd needs topology.conf' /run/baton-agent/checks &&
    on n4 "$baton" agent set-file topology.conf "$work/switches" && until_true 90 knows_switch &&
    on n4 "$baton" agent set --conf-lines "$work/lines" && on n4 "$baton" agent set-file topology.conf --remove &&
    until_true 60 on n5 test ! -e /etc/slurm/topology.conf && come_back n5
}

key_is_misspelled() {
  echo 'PartitionName=main Nodes=ALL MaxTiem=60' | cat "$work/lines" - >"$work/typo"
  on n4 "$baton" agent set --conf-lines "$work/typo" && until_true 30 on n5 grep 'invalid.*MaxTiem' /run/baton-agent/checks &&
    until_true 30 status_says 'correct your lines' &&
    runs_jobs n5 && on n4 "$baton" agent set --conf-lines "$work/lines" && come_back n5
}

# n2 lacks the included file, and so keeps its old slurm.conf.
outdated_controller_leads() {
  local host
  for host in n1 n3 n4 n5; do on "$host" sh -c 'echo PartitionName=added Nodes=ALL >/etc/slurm/added.conf'; done
  echo 'Include /etc/slurm/added.conf' | cat "$work/lines" - >"$work/including"
  on n4 "$baton" cluster transfer n1 && on n4 "$baton" agent set --conf-lines "$work/including" &&
    until_true 60 on n4 scontrol show partition added && on n4 "$baton" cluster transfer n2 &&
    until_true 60 on n2 grep leads /run/baton-agent/checks && runs_jobs n5 && on n4 scontrol show partition added &&
    on n4 "$baton" agent set --conf-lines "$work/lines" && come_back n2
}

hardware_probe_hangs() {
  # shellcheck disable=SC2016
  printf '#!/bin/sh\n[ "$1" != -C ] || exec sleep 100\nexec /usr/sbin/slurmd "$@"\n' >"$work/slurmd"
  on n5 install "$work/slurmd" /usr/local/bin && stop_agent n5 && kill_slurmd n5 && run_agent n5 && runs_jobs n5 &&
    on n5 grep -q 'cannot read CPUs' /var/log/baton/agent.log && on n5 rm /usr/local/bin/slurmd
}

service_conf_is_unusable() {
  on n5 sh -c 'mkdir -p /etc/baton && echo "typo: 1" >/etc/baton/baton.yaml' && stop_agent n5 && run_agent n5 && link_goes_down &&
    on n5 rm /etc/baton/baton.yaml
}

# Its baton.yaml still lists it alone.
founder_rejoins() {
  is_retired() { status | grep 'was removed from the group'; }
  until_true 30 on n4 "$baton" cluster remove n1 && until_true 90 is_retired && stop_agent n1 || return 1
  on n1 find /var/lib/baton -mindepth 1 -delete
  on n1 env BATON_CONF=/etc/baton/baton.yaml timeout 30 "$baton" controller >"$work/refusal" 2>&1
  grep 'would kill' "$work/refusal" && run_agent n1 && come_back n1
}

# n6 plays a site whose controller keeps its data elsewhere, and has an id that is not its host name.
another_cluster() {
  hosts boot "$name" n6
  printf '%s\n' ClusterName=site SlurmctldHost=n6 SlurmUser=slurm NodeName=n7 'PartitionName=main Nodes=ALL' >"$work/site.conf"
  on n6 sh -ec "install -D -m 644 '$work/site.conf' /etc/slurm/slurm.conf; install -d -o munge /run/munge; mkdir -p /etc/baton
    runuser -u munge -- mungekey -f; runuser -u munge -- munged; echo 'data: /var/lib/slurm/site' >/etc/baton/baton.yaml
    BATON_CONF=/etc/baton/baton.yaml setsid '$baton' controller --id a --peers a=127.0.0.1:6900 >/var/log/site.log 2>&1 &
    echo \$! >/run/baton-controller.pid"
  until_true 60 on n6 sinfo || return 1
  on n6 "$baton" agent join --token-file "$work/token-n5" >"$work/refusal" 2>&1
  grep 'controller of another cluster' "$work/refusal" && on n6 "$baton" agent found --cluster site --roles controller &&
    { on n6 "$baton" agent rotate munge 2>&1 || true; } | grep 'without an agent.* n7' &&
    on n6 sbatch -p main -H --wrap true && ! on n6 "$baton" agent set --conf group && on n6 cmp "$work/site.conf" /etc/slurm/slurm.conf &&
    on n6 "$baton" agent roles n6 controller,node && on n6 "$baton" agent set --conf group --force &&
    until_true 30 on n6 grep ^NodeName=n6 /etc/slurm/slurm.conf && on n6 grep -x ClusterName=site /etc/slurm/slurm.conf &&
    { on n6 "$baton" agent roles n6 node 2>&1 || true; } | grep 'baton cluster remove a' &&
    until_true 60 on n6 scontrol show node n6 &&
    hosts cut "$name" n6 && hosts wipe "$name" n6
}

# slurmd has no child while it waits for a cancelled job, but a reload would keep it from launching steps.
conf_changes_during_kill_wait() {
  local id
  sed 's/^KillWait=.*/KillWait=60/' "$work/lines" >"$work/patient"
  on n4 "$baton" agent set --conf-lines "$work/patient" && until_true 30 on n5 grep KillWait=60 /etc/slurm/slurm.conf && sleep 10 &&
    id=$(on n4 sbatch --parsable -w n5 -o /dev/null --wrap 'trap "" TERM; sleep 99') && until_true 60 on n5 pgrep -fx 'sleep 99' &&
    on n4 scancel "$id" && on n4 "$baton" agent set --conf-lines "$work/lines" &&
    until_true 40 on n5 grep 'will reload' /run/baton-agent/checks && runs_jobs n5
}

# A firewall lets only the mesh's current port through.
next_port_is_blocked() {
  local before port
  before=$(status | jq -r .mesh_keys)
  port=$((51820 + (before + 1) % 2))
  is_over() { status | jq -e --arg n $((before + 1)) '.mesh_keys == $n'; }
  on n5 iptables -A INPUT -p udp --dport $port -j DROP && on n4 "$baton" agent rotate mesh --linger 1 && sleep 30 &&
    status | grep "open UDP port $port" && runs_jobs n5 && on n5 iptables -F INPUT && until_true 120 is_over
}

repairs() {
  local all='n1 n2 n3 n4 n5'
  write_witness
  check "the mesh's link goes down" across "$all" '' link_goes_down
  check "its next port is blocked" across "$all" '' next_port_is_blocked
  check "slurm.conf is truncated" across "$all" '' conf_is_truncated
  check "a topology is distributed" across "$all" '' topology_is_distributed
  check "a key is misspelled" across "$all" '' key_is_misspelled
  check "a leader's slurm.conf is outdated" across "$all" '' outdated_controller_leads
  check "a reload waits for KillWait" across "$all" '' conf_changes_during_kill_wait
  check "baton.yaml is unusable" across "$all" '' service_conf_is_unusable
  check "munge's socket is deleted" across "$all" '' socket_is_deleted
  check "the agent's files are unwritable" across "$all" '' state_is_unwritable
  check "  and its run directory is full" across "$all" '' run_directory_is_full
  check "pid files are lost" across "$all" '' pid_files_are_lost
  check "slurmd -C hangs" across "$all" '' hardware_probe_hangs
  check "the founder leaves and rejoins" across "$all" '' founder_rejoins
  check "a join among 90 invitations" join_among_many
  check "a host with another cluster" another_cluster
}

restore() {
  write_witness
  check "an agent starts in a rotation" agent_starts_during_rotation
  check "all controllers are lost" across 'n4 n5' '' restored
  check "  and once more" restored_again
}
