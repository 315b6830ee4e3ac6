# shellcheck shell=bash
# Sourced by packer/drill: a new cluster of one machine, and a second from the installer's medium, as a person would set it up.
# shellcheck disable=SC2154

# They have a place of their own, beside the machines of other drills.
drill_install() (
  status=0 machines=$machines-install
  export BATON_MACHINES=$machines
  "$here/cluster" stop
  install_second || status=1
  [ $status = 0 ] || cp "$machines/n2/console.log" /tmp/baton-install.log 2>/dev/null || true
  "$here/cluster" stop
  exit $status
)

install_second() {
  local medium token began=$SECONDS
  medium=$(find "$here/target" -maxdepth 1 -name 'baton-*.iso' -not -name '*-arm64.*' -print -quit 2>/dev/null)
  [ -n "$medium" ] || { echo "no installer: packer/build iso makes one"; return 1; }
  # srun of one release does not speak to each other one's slurmd: both are of the same
  "$here/cluster" start --machines 1 --controllers 1 --plain --image "${medium%.iso}.qcow2" || return 1
  # Whoever installs machines has addresses for them: here the first one gives them out.
  on n1 'file=$(networkctl status "$(ip -o -4 address | awk "/10.77.0.1/ { print \$2 }")" | sed -n "s/ *Network File: //p"); mkdir -p "/etc/systemd/network/${file##*/}.d"
    printf "[Network]\nDHCPServer=yes\n[DHCPServer]\nPoolOffset=100\nEmitRouter=no\n" >"/etc/systemd/network/${file##*/}.d/dhcp.conf"; networkctl reload' </dev/null || return 1
  token=$(baton_on n1 agent found --endpoint 10.77.0.1 --machines n2 </dev/null | sed -n 's/^on n2: echo \(.*\) |.*/\1/p')
  [ -n "$token" ] || { echo "n1 founds no cluster"; return 1; }
  step "a cluster of one machine" "$began"

  mkdir -p "$machines/n2"
  qemu-img create -q -f qcow2 "$machines/n2/disk.qcow2" 8G
  # The second time the disk has a boot loader, which the firmware takes before the medium.
  ln -sf "$medium" "$machines/n2/medium.iso"
  cp "$machines/n1/hardware" "$machines/n2"
  power_on n2
  "$here/lib/converse.py" "$machines/n2/serial" 900 "executed automatically in" $'\x0e' "Install on which disk" vda "Name of this machine" n2 "Its token" "$token" \
    "Public SSH key" "$(cat "$machines/key.pub")" "Write to /dev/vda now" yes "press Enter to start it" "" >"$machines/n2/dialogue" || { tail -n 20 "$machines/n2/dialogue"; return 1; }
  step "the second is installed" "$began"
  await_machine n2 900
  step "it has started from its own disk" "$began"
  await "it is a node of the cluster" 900 on n1 'srun -N2 hostname | sort | paste -sd" " | grep -qx "n1 n2"' || return 1
  step "srun -N2 runs on both" "$began"
}

step() { printf '%-58s %6s s\n' "$1" $((SECONDS - $2)); }
