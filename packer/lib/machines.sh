# shellcheck shell=bash
# Sourced by packer/cluster and packer/drill: machines in QEMU. Each has a directory below $machines: its disk, the saved state, the
# serial line's log, and the sockets of the line and of QEMU's monitor.
machines=${BATON_MACHINES:-/tmp/baton-machines}

machine_of() { [[ $1 =~ ^n?([1-9][0-9]?)$ ]] && [ -d "$machines/n${BASH_REMATCH[1]}" ] && echo "n${BASH_REMATCH[1]}" || die -2 "there is no machine $1"; }
names() { { find "$machines" -mindepth 1 -maxdepth 1 -name 'n[0-9]*' -printf '%f\n' 2>/dev/null || true; } | sort -V; }
address_of() { echo "10.77.0.${1#n}"; }
is_on() { [ -s "$machines/$1/pid" ] && kill -0 "$(cat "$machines/$1/pid")" 2>/dev/null; }

# accelerator ARCHITECTURE: kvm where it works, else tcg, which is about ten times slower. It may be there and hang: QEMU tells.
# BATON_ACCELERATOR overrides that: nested KVM may start a machine and never boot it.
accelerator() {
  local pid
  [ "$1" = amd64 ] || { echo tcg; return; }
  [ -z "${BATON_ACCELERATOR:-}" ] || { echo "$BATON_ACCELERATOR"; return; }
  pid=$(mktemp)
  if [ -w /dev/kvm ] && timeout 10 qemu-system-x86_64 -accel kvm -display none -S -daemonize -pidfile "$pid" 2>/dev/null; then
    kill "$(cat "$pid")"
    echo kvm
  else
    echo tcg
  fi
  rm -f "$pid"
}

# monitor NAME COMMAND: asks QEMU. Its answer ends with a prompt.
monitor() {
  python3 - "$machines/$1/monitor" "$2" <<'Y'
import socket, sys

line = socket.socket(socket.AF_UNIX)
line.settimeout(300)
line.connect(sys.argv[1])

def answer():
    text = b""
    while not text.endswith(b"(qemu) "):
        more = line.recv(65536)
        if not more:
            break
        text += more
    return text.decode("utf-8", "replace")

answer()
line.sendall(sys.argv[2].encode() + b"\n")
try:
    said = answer().splitlines()[1:-1]
except ConnectionError:
    said = []
for text in said:
    print(text)
sys.exit(any(text.startswith(("Error", "unknown command")) for text in said))
Y
}

architecture_of() { if [[ ${1##*/} == *-arm64.* ]]; then echo arm64; else echo amd64; fi; }

# choose_board DIRECTORY ARCHITECTURE bios|uefi|secure-boot: sets board, the start of QEMU's command. Firmware settings are kept there.
choose_board() {
  local files keys=''
  if [ "$2" = amd64 ]; then
    board=(qemu-system-x86_64 -M q35 -cpu max) files=/usr/share/OVMF/OVMF_PART_4M
  else
    board=(qemu-system-aarch64 -M virt -cpu cortex-a72) files=/usr/share/AAVMF/AAVMF_PART
  fi
  [ "$3" != bios ] || return 0
  # Microsoft's keys, as machines are sold with them.
  [ "$3" != secure-boot ] || keys=.ms
  [ -e "$1/firmware.qcow2" ] || qemu-img convert -O qcow2 "${files/PART/VARS}$keys.fd" "$1/firmware.qcow2"
  board+=(-drive "if=pflash,format=raw,readonly=on,file=${files/PART/CODE}$keys.fd" -drive "if=pflash,format=qcow2,file=$1/firmware.qcow2")
}

# power_on NAME [STATE]: from its disk, or from a state that was saved.
power_on() {
  local name=$1 home=$machines/$1 number=${1#n} memory accelerator cores architecture firmware board other
  read -r memory accelerator cores architecture firmware <"$home/hardware"
  choose_board "$home" "$architecture" "$firmware"
  # What it is told at its first start is a disk of its own; the installer's medium is a CD.
  if [ -e "$home/medium.iso" ]; then
    other=(-drive if=none,id=medium,file="$home/medium.iso",format=raw,readonly=on,media=cdrom -device ide-cd,drive=medium,bootindex=2)
  else
    other=(-drive if=none,id=seed,file="$home/seed.iso",format=raw,readonly=on -device virtio-blk-pci,drive=seed)
  fi
  "${board[@]}" -name "$name" -accel "$accelerator" -smp "$cores" -m "$memory" -display none -rtc base=utc \
    -pidfile "$home/pid" -daemonize \
    -drive if=none,id=disk,file="$home/disk.qcow2",format=qcow2,cache=unsafe,discard=unmap -device virtio-blk-pci,drive=disk,bootindex=1 \
    "${other[@]}" \
    -netdev user,id=admin,restrict=on,hostfwd=tcp:127.0.0.1:0-:22 -device virtio-net-pci,netdev=admin,mac=52:54:00:76:00:"$(printf %02x "$number")" \
    -netdev socket,id=cluster,mcast=230.0.0.77:"$(cat "$machines/network")",localaddr=127.0.0.1 \
    -device virtio-net-pci,id=cable,netdev=cluster,mac=52:54:00:77:00:"$(printf %02x "$number")" \
    -device virtio-rng-pci \
    -chardev socket,id=serial,path="$home/serial",server=on,wait=off,logfile="$home/console.log",logappend=on -serial chardev:serial \
    -monitor unix:"$home/monitor",server=on,wait=off ${2:+-loadvm "$2"}
  monitor "$name" 'info usernet' | awk '/HOST_FORWARD/ { print $4 }' >"$home/port"
}

# power_off NAME...: as when the cable is pulled.
power_off() {
  local name pid
  for name in "$@"; do
    is_on "$name" || continue
    pid=$(cat "$machines/$name/pid")
    kill -9 "$pid"
    while kill -0 "$pid" 2>/dev/null; do sleep 0.02; done
    rm -f "$machines/$name/pid"
    forget_connection "$name"
  done
}

# on NAME COMMAND...: as root there. Standard input is its own.
on() {
  local home=$machines/$1
  shift
  ssh -i "$machines/key" -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR -o ConnectTimeout=20 -o BatchMode=yes \
    -o ControlMaster=auto -o ControlPath="$home/ssh" -o ControlPersist=600 -o ServerAliveInterval=15 -p "$(cat "$home/port")" root@127.0.0.1 "$@"
}

# baton_on NAME WORD...: the command there, with the settings that its services have.
baton_on() { on "$1" "set -a; [ ! -e /etc/default/baton ] || . /etc/default/baton; baton ${*:2}"; }

# A connection that is shared does not hear that the other side is gone.
forget_connection() {
  [ ! -S "$machines/$1/ssh" ] || ssh -o ControlPath="$machines/$1/ssh" -O exit gone >/dev/null 2>&1 || true
  rm -f "$machines/$1/ssh"
}

# await_machine NAME SECONDS: until it takes commands.
await_machine() {
  local deadline=$((SECONDS + $2))
  forget_connection "$1"
  # Connections that are refused do not wait, and those to a machine that is starting do.
  until timeout 30 ssh -i "$machines/key" -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR -o ConnectTimeout=20 \
    -o BatchMode=yes -p "$(cat "$machines/$1/port")" root@127.0.0.1 true 2>/dev/null; do
    is_on "$1" || die "$1 has ended: $machines/$1/console.log"
    [ $SECONDS -lt $deadline ] || die "$1 does not answer within $2 s: $machines/$1/console.log"
    sleep 1
  done
}

# A machine that goes on from a saved state has the time of then, and munge believes only what is from now.
# The first command logs in, which can take seconds.
set_clock() { on "$1" true </dev/null && on "$1" "date -s @$(date +%s.%N) >/dev/null"; }

# page NAME PATH: what the controller there serves for administrators.
page() { on "$1" "timeout 20 bash -c 'exec 3<>/dev/tcp/127.0.0.1/8080; printf \"GET $2 HTTP/1.0\\r\\n\\r\\n\" >&3; cat <&3' 2>/dev/null" </dev/null || true; }
is_ready() { [[ $(page "$1" /readyz) == *' 200 '* ]]; }
