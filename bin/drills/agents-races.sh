# shellcheck shell=bash
# Sourced by `agents`, after agents-life.sh: changes that a stopped or cut-off agent misses.
# shellcheck disable=SC2154,SC2317  # the caller's name, work and baton; check and until_true call functions

# without_agent HOST COMMAND...: the agent returns even if the command fails, since the next check needs it.
without_agent() {
  local host=$1 status=0
  shift
  stop_agent "$host" && on "$host" rm /run/baton-agent/checks || return 1
  "$@" || status=1
  run_agent "$host" && come_back "$host" && return $status
}

# Only the leader's agent reloads. Without it, n4 stays in the active slurm.conf.
role_leaves_and_returns() {
  local id status=0
  job_is() { on n5 squeue -h -t all -j "$id" -o %T | grep -x "$1"; }
  is_drained() { on n5 sinfo -h -n n4 -o '%T %E' | grep '^drained.* is no longer a node'; }
  is_resumed() { on n5 sinfo -h -n n4 -o %E | grep -x none; }
  on n4 "$baton" agent roles n4 login && is_drained && id=$(on n5 sbatch --parsable -w n4 -o /dev/null --wrap true) &&
    sleep 5 && job_is PENDING && is_drained || status=1
  on n4 "$baton" agent roles n4 node && [ $status = 0 ] && until_true 60 is_resumed && until_true 90 job_is COMPLETED
}

node_role_ends() {
  local host
  is_free() { on n4 sinfo -h -n n4 -o %T | grep -x idle; }
  until_true 60 is_free && host=$(leader) && without_agent "$host" role_leaves_and_returns
}

# shellcheck disable=SC2016  # expanded on the host
reload_is_refused() {
  is_active() { on n4 sinfo -h -p added -o %R | grep -x added; }
  printf 'PartitionName=%s Nodes=ALL\n' 'main Default=YES' added | cat "$work/lines" - >"$work/added"
  on n4 "$baton" agent set --conf-lines "$work/added" && until_true 60 is_active &&
    on "$1" sh -c 'kill -HUP "$(cat /run/baton-controller.pid)"' &&
    until_true 30 on "$1" grep 'it is outdated' /var/log/baton/controller.log && is_active
}

outdated_follower_reloads() {
  local follower=n2
  [ "$(leader)" != n2 ] || follower=n3
  without_agent "$follower" reload_is_refused "$follower"
}

# n4's stopped agent holds the rotation in its first step and never gets the next key, so a restore there cancels the rotation.
# n5 has that key, and returns only when the next rotation has begun with another key of the same generation.
cancelled_key_is_dropped() {
  local host before old cancelled key=/etc/munge/munge.key next=/run/baton-munge/new.key
  digest() { on "$1" sha256sum "$2" | cut -d' ' -f1; }
  is_held() { status | jq -e '.munge_keys | contains("prepare")'; }
  is_over() { status | jq -e --arg n $((before + 1)) '.munge_keys == $n'; }
  has_new_key() {
    local wanted found
    wanted=$(digest n4 $key) && found=$(digest n5 $key) || return 1
    echo "digests: n4 ${wanted:0:8}, n5 ${found:0:8}, old ${old:0:8}, cancelled ${cancelled:0:8}"
    [ "$found" = "$wanted" ] && [ "$found" != "$old" ] && [ "$found" != "$cancelled" ]
  }
  before=$(status | jq -r .munge_keys) && old=$(digest n4 $key) || return 1
  on n4 "$baton" backup "$work/backup" && stop_agent n4 && on n4 "$baton" agent rotate munge --linger 1 &&
    until_true 60 on n5 test -s $next && is_held && cancelled=$(digest n5 $next) && hosts link "$name" n5 down || return 1
  for host in n1 n2 n3; do hosts cut "$name" "$host"; done
  run_agent n4 && on n4 test ! -e $next && on n4 "$baton" restore "$work/backup" --data /var/lib/baton || return 1
  until_true 120 status && on n4 "$baton" agent rotate munge --linger 1 --without-silent &&
    [ "$(digest n5 $next)" = "$cancelled" ] && hosts link "$name" n5 up || return 1
  until_true 180 is_over && until_true 90 has_new_key && until_true 60 on n5 squeue && has_new_key
}

# n6 joins while a follower's agent is down, so that follower has no WireGuard peer for it.
lead_without_peer() {
  local id
  runs_first() { on n4 squeue -h -j "$id" -O State:,RestartCnt: | grep -x RUNNING0; }
  has_moved() { [[ $(leader) = n[1-3] && $(leader) != "$1" ]] && on n4 sinfo -h -n n6 -o %T | grep -Ex 'mixed|allocated'; }
  echo SlurmdTimeout=30 | cat "$work/lines" - >"$work/impatient"
  hosts boot "$name" n6 && on n4 "$baton" agent add n6 --json | jq -r .token >"$work/token-n6" &&
    on n6 "$baton" agent join --token-file "$work/token-n6" && until_true 90 runs_jobs n6 &&
    on n4 "$baton" agent set --conf-lines "$work/impatient" && id=$(on n4 sbatch --parsable -w n6 -o /dev/null --wrap 'sleep 600') &&
    until_true 60 runs_first && sleep 10 && on n4 "$baton" cluster transfer "$1" &&
    until_true 150 has_moved "$1" && runs_first || return 1
  on n4 scancel "$id" && until_true 60 on n4 "$baton" agent remove n6 && hosts cut "$name" n6 &&
    on n4 "$baton" agent set --conf-lines "$work/lines" && echo "job $id ran on, and leadership moved"
}

outdated_mesh_leads() {
  local follower=n2
  [ "$(leader)" != n2 ] || follower=n3
  without_agent "$follower" lead_without_peer "$follower"
}

# n5's new controller is paused before it uses its invitation, which the next leader does not know.
# shellcheck disable=SC2016  # expanded on the host
failover_during_join() {
  local next=n2 pause
  [ "$(leader)" != n2 ] || next=n3
  on n5 sh -c 'until [ -s $0 ]; do sleep 0.02; done; kill -STOP "$(cat $0)"' /run/baton-controller.pid &
  pause=$!
  on n4 "$baton" agent roles n5 controller,node && wait $pause && on n4 "$baton" cluster transfer $next &&
    on n5 sh -c 'kill -CONT "$(cat /run/baton-controller.pid)"' && until_true 120 on n5 grep -x admitted=true /var/lib/baton/member &&
    until_true 60 on n4 "$baton" cluster remove n5 && on n4 "$baton" agent roles n5 node && come_back n5
}

# The controllers lose power after they have learned of a new munge key, and before they have recorded it.
power_cut_before_key() {
  local host
  for host in n1 n2 n3; do
    stop_agent "$host" && on "$host" sed -i 's/^[0-9]*/0/' /var/lib/baton-agent/munge-key || return 1
  done
  reboot_and_come_back n1 n2 n3
}

reload_waits_for_prolog() {
  local id
  has_loaded() { on n5 grep -q '^Prolog=' /etc/slurm/slurm.conf && on n5 grep "$(on n5 sha256sum /etc/slurm/slurm.conf | cut -d' ' -f1)" /var/lib/baton-agent/slurmd; }
  reason_is() { on n4 sinfo -h -n n5 -o %E | grep -x "$1"; }
  has_completed() { on n4 squeue -h -t all -j "$id" -o %T | grep -x COMPLETED; }
  printf '#!/bin/sh\n: >%s\nwhile [ -e %s ]; do /bin/sleep 1; done\n' "$work/in-prolog"{,} >"$work/prolog" && chmod 755 "$work/prolog"
  echo "Prolog=$work/prolog" | cat "$work/lines" - >"$work/with-prolog"
  on n4 "$baton" agent set --conf-lines "$work/with-prolog" && until_true 60 has_loaded && sleep 5 &&
    id=$(on n4 sbatch --parsable --no-requeue -w n5 -o /dev/null --wrap true) && until_true 60 test -e "$work/in-prolog" &&
    on n4 "$baton" agent set --conf-lines "$work/lines" && until_true 60 reason_is 'waits to reload slurm.conf' &&
    rm "$work/in-prolog" && until_true 60 has_completed && until_true 60 reason_is none && come_back n5
}

# A directory in the place of its log keeps the next relay from starting. n1's stopped agent holds the rotation open.
# shellcheck disable=SC2016  # expanded on the host
relay_fails_to_restart() {
  local log=/var/log/baton/munge-relay.log
  has_failed() { on n5 grep -E '^failed.munge' /run/baton-agent/checks; }
  is_settled() { status | jq -e '.munge_keys | test("^[0-9]+$")'; }
  on n4 "$baton" agent rotate munge --linger 15 && until_true 60 on n5 test -e /run/baton-munge/use-new && stop_agent n1 &&
    on n5 sh -ec 'rm $0; mkdir $0; kill -KILL "$(cat /run/baton-agent/munge-relay.pid)"' $log &&
    until_true 30 has_failed && sleep 2 && on n5 rmdir $log &&
    until_true 30 on n5 sh -c 'munge -n -S /run/baton-munge/old | unmunge -S /run/baton-munge/old' &&
    run_agent n1 && until_true 90 is_settled && come_back n5
}

races() {
  write_witness
  check "a reload waits for a prolog" reload_waits_for_prolog
  check "a munge relay fails to restart" relay_fails_to_restart
  check "a power cut ends a rotation" power_cut_before_key
  check "a node's role ends and returns" node_role_ends
  check "an outdated follower reloads" across n4 '' outdated_follower_reloads
  check "a leader lacks a mesh peer" outdated_mesh_leads
  check "a failover during a join" failover_during_join
  check "a restore cancels a munge key" cancelled_key_is_dropped
}
