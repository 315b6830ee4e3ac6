#!/usr/bin/env bash
# Run by `baton takeover --rehearse` in namespaces of its own: no network but its own addresses, no process but its own,
# and all file systems read-only but for $WORK. There a slurmctld starts on a copy of what the real one saved, Baton takes the cluster
# over from it and gives it back. $WORK has conf/ and state/, copies of the site's, and baton, the command. HOSTS lists
# the SlurmctldHosts as NAME=ADDRESS.
set -euo pipefail

# The directory that may change is mounted on itself first, so that it is a file system that can be left out.
mount --bind "$WORK" "$WORK"
while read -r _ place kind _; do
  case $place in "$WORK" | "$WORK"/* | /proc | /proc/* | /sys | /sys/* | /dev | /dev/*) continue ;; esac
  place=$(printf '%b' "$place")
  # what another mount covers cannot be reached
  if [ "$kind" = autofs ] || ! mountpoint -q "$place"; then continue; fi
  mount -o remount,bind,ro "$place" || { echo "cannot remount read-only: $place" >&2; exit 1; }
done </proc/self/mounts
# With auth/slurm, slurmctld needs a place for its sack socket, and the real one's must stay.
# Not sticky: slurmctld binds as root, and Baton replaces that socket as SlurmUser.
[ ! -d /run/slurmctld ] || mount -t tmpfs -o mode=0777 rehearsal /run/slurmctld

first=${HOSTS%%=*}
hostname "$first"
ip link set lo up
# Slurm looks for no address while loopback is the only interface
ip link add rehearsal type bridge
ip link set rehearsal up
for host in $HOSTS; do ip address add "${host#*=}" dev rehearsal 2>/dev/null || true; done

export SLURM_TIME_FORMAT=standard SLURM_CONF=$WORK/conf/slurm.conf TMPDIR=$WORK/tmp # sort needs it for a long queue
# Jobs in these states, by what stays as it is when one starts: slurmctld gives it a time limit then.
queue() { squeue -a -r -h -t "$1" -S i -o '%i|%j|%u|%P' | sort; }
# What runs where, on how much, since when and until when.
running() { squeue -a -r -h -t R,S -S i -o '%i|%T|%N|%C|%S|%e' | sort; }
lost() { comm -23 <(echo "$1") <(echo "$2"); }
# The same for lines of queue. A start leaves a job one of its partitions, and its end all of them in another order.
gone() {
  awk -F'|' '{ job = substr($0, 1, length($0) - length($NF)) }
    NR == FNR { split($NF, names, ","); first[job] = names[1]; next }
    NF && !(job in first && index("," $NF ",", "," first[job] ","))' <(echo "$2") <(echo "$1")
}
# What slurmctld is started and stopped with here.
printf '#!/bin/sh\nexec slurmctld -f %s "$@" 2>>%s/slurmctld.log\n' "$SLURM_CONF" "$WORK" >"$WORK/start"
cat >"$WORK/stop" <<X
#!/bin/sh
[ -s "$WORK/slurmctld.pid" ] || exit 0
pid=\$(cat "$WORK/slurmctld.pid")
kill "\$pid" 2>/dev/null || exit 0
while kill -0 "\$pid" 2>/dev/null; do sleep 0.05; done
X
chmod 755 "$WORK/start" "$WORK/stop"
failed() { echo "$1" >&2; tail -n 40 "$WORK/baton.log" "$WORK/slurmctld.log" >&2 || true; exit 1; }

version=$(slurmctld -V 2>/dev/null) || true
if [[ $version != *" $RELEASE."* ]]; then
  echo "the cluster runs Slurm $RELEASE, but the first slurmctld in PATH is ${version:-missing}: put the cluster's own first" >&2
  exit 1
fi
echo "-- slurmctld starts on a copy"
# with all that scontrol has changed, as the real one has it
"$WORK/start" -R || failed "slurmctld does not start"
# It may end after it has gone to the background; a large queue takes minutes to load.
deadline=$((SECONDS + 600))
until timeout 5 squeue -h -n none >/dev/null 2>&1; do
  grep -qsx slurmctld /proc/[0-9]*/comm || failed "slurmctld exited during startup"
  [ $SECONDS -lt $deadline ] || failed "slurmctld does not answer within ten minutes"
  sleep 0.1
done
before=$(queue PD,R,S) || failed "slurmctld does not answer"
ran=$(running)
echo "it has $(grep -c . <<<"$before" || true) unfinished jobs, counting each task of an array"

: >"$WORK/baton.log"
"$WORK/baton" controller --standby --slurm-conf "$SLURM_CONF" --data "$WORK/data" --id rehearsal \
  --peers rehearsal=127.0.0.1:6900 --http 127.0.0.1:8080 --slurm-version "$RELEASE.0" >"$WORK/baton.log" 2>&1 &
controller=$!
until grep -q '^ready' "$WORK/baton.log"; do
  kill -0 $controller 2>/dev/null || failed "the controller does not start"
  sleep 0.1
done
# Of its directories nothing is left when this has ended.
move() {
  # shellcheck disable=SC2086  # an option or nothing
  "$WORK/baton" "$1" ${2:-} --slurm-conf "$SLURM_CONF" --slurm-release "$RELEASE" --controller 127.0.0.1:6900 \
    --stop "$WORK/stop" --start "$WORK/start \$SLURMCTLD_OPTIONS" 2>&1 | sed -u "/^the previous state files/d; /^\(At\|For\) the next boot/d; s|$WORK/state|the copy|g; s|$WORK/||g"
}
echo "-- takeover"
move takeover "$WITHOUT"
# With auth/slurm, Baton may need half a second to notice that the sack socket is free.
for _ in 1 2 3 4 5; do
  if squeue -h -n none >/dev/null 2>&1; then break; fi
  sleep 0.2
done
missing=$(gone "$before" "$(queue all)")
runs=$(running)
# Time goes on meanwhile: a job that has reached its limit has ended rightly.
otherwise=$(lost "$ran" "$runs" | awk -F'|' -v now="$(date +%FT%T)" '$6 > now')
echo "-- handback"
move handback --in-rehearsal
missing=$({ echo "$missing"; gone "$before" "$(queue all)"; } | sed '/^$/d' | sort -u)
"$WORK/stop"
kill $controller
wait $controller || true
if [ -n "$otherwise" ]; then
  echo "jobs that ran differently under Baton, as slurmctld had them:"
  echo "$otherwise"
fi
if [ -n "$missing" ]; then
  echo "jobs that were changed or missing afterwards:"
  echo "$missing"
  exit 3
fi
[ -z "$otherwise" ] || exit 3
echo "-- all jobs were there, under Baton and after it"
