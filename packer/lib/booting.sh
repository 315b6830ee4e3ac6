# shellcheck shell=bash
# Sourced by packer/drill: drills about how machines boot. Each has machines of its own, beside those of other drills.
# shellcheck disable=SC2154,SC2016

# The machines have Secure Boot on, since it also decides which modules the kernel loads for the mesh.
drill_agents() (
  faults=0 machines=$machines-agents client=n2
  export BATON_MACHINES=$machines
  [ -n "$keep" ] || trap '"$here/cluster" stop' EXIT
  "$here/cluster" stop
  "$here/cluster" start --machines 2 --controllers 1 --agents --firmware secure-boot || exit 1
  expect "the kernel" "Secure boot enabled" "dmesg | grep -o 'Secure boot .*abled'"
  expect "the mesh" "wireguard" "ip -d link show type wireguard | grep -ow wireguard"
  expect "K3s, which the image must have" "k3s-v" "ls /usr/local/bin | grep -o k3s-v"
  boot_with_slurmctld || exit 1
  reboot_node || exit 1
  exit $faults
)

boot_with_slurmctld() {
  local job process
  job=$(on n2 "sbatch --parsable -o /dev/null --wrap 'exec sleep 7777'" </dev/null) || return 1
  await "the job runs" 120 on n2 "pgrep -fx 'sleep 7777'" || return 1
  process=$(on n2 "pgrep -fx 'sleep 7777'" </dev/null)
  on n1 'systemctl -q enable slurmctld && sync' </dev/null || return 1
  power_cycle n1 || return 1
  client=n1 expect "slurmctld, enabled at boot" "CLUSTER NAME MISMATCH" "journalctl -b -u slurmctld | grep -o 'CLUSTER NAME MISMATCH'"
  expect "  the job that ran meanwhile" RUNNING squeue -h -j "$job" -o %T
  expect "  its process, which was $process" "$process" "pgrep -fx 'sleep 7777'"
}

reboot_node() {
  power_cycle n2 || return 1
  expect "after a power cut of its node" "Restarts=1" "scontrol show job \$(squeue -h -n wrap -o %i) | grep -o 'Restarts=[0-9]*'"
  await "the job runs again" 300 on n2 "pgrep -fx 'sleep 7777'"
}

# power_cycle NAME: returns when the cluster is whole again, without anybody's help.
power_cycle() {
  # Without KVM, each question takes CPU time that the booting machine needs.
  # shellcheck disable=SC2034  # read by await
  local pause=20
  power_off "$1"
  power_on "$1"
  await_machine "$1" 900
  set_clock "$1"
  await "the controller is ready" 600 is_ready n1 && await "new jobs run" 600 on n2 timeout 60 srun --immediate=20 true || return 1
  await "all agents report no fault" 600 agents_are_healthy || { baton_on n1 agent status </dev/null; faults=1; }
}

# A clock that is set on a busy machine lags by the delay of SSH, and the agents report that.
agents_are_healthy() {
  set_clock n1 && set_clock n2 && baton_on n1 agent status
}

# Each installer in packer/target starts with each kind of firmware, up to its first question.
drill_boot() {
  local faults=0 installer firmware began
  "$here/../bin/lib/packages" machines netboot
  for installer in "$here"/target/baton-*.{iso,netboot}; do
    [ -e "$installer" ] || continue
    for firmware in bios secure-boot; do
      [ "$(architecture_of "$installer")/$firmware" != arm64/bios ] || continue
      began=$SECONDS
      if unshare --net --pid --fork --kill-child "$here/lib/boot-installer" "$installer" $firmware; then
        step "${installer##*/} starts with $firmware" "$began"
      else
        echo "${installer##*/} does not start with $firmware"
        faults=1
      fi
    done
  done
  [ -n "${began:-}" ] || { echo "no installer: packer/build iso netboot makes them"; return 1; }
  return $faults
}
