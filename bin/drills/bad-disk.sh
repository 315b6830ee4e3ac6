# shellcheck shell=bash
# Sourced by drills, after controllers.sh and before a controller is started: the disk of each controller can be made slow, stalling, full or
# failing at any time, for each kind of its files apart, and is made well again in an instant. How: bad-disk.c.
# shellcheck disable=SC2154

# prepare_disks: from now on controllers start with disks that can be made bad.
prepare_disks() {
  local i
  "$bin/lib/packages" compiler
  bad_disk=$dir/run/bad-disk.so
  gcc -shared -fPIC -O1 -o "$bad_disk" "$bin/drills/bad-disk.c" -ldl
  for ((i = 1; i <= controllers; i++)); do heal_disk "$i"; done
}

# files_of INDEX PART: patterns of a controller's files, a line each: log, term (with the vote), snapshots (with scripts, and what the leader
# sends of them), or all.
files_of() {
  case $2 in
    log) echo "$dir/baton$1/*/current/log_*" ;;
    term) echo "$dir/baton$1/*/current/raft-meta*" ;;
    snapshots) printf '%s\n' "$dir/baton$1/*/sm/*" "$dir/baton$1/*/tmp/*" ;;
    all) echo "$dir/baton$1*" ;;
    *) die "no such part of a disk: $2" ;;
  esac
}

# rule_disk INDEX [RULE...]: what is wrong with a disk from now on. In place, as the controller has the file in its memory.
rule_disk() {
  local index=$1
  shift
  printf '%-4095s\n' "$(printf '%s\n' "$@")" 1<>"$dir/run/disk$index"
}

heal_disk() { rule_disk "$1"; }

# spoil_disk INDEX PART CALLS MILLISECONDS ERROR: what bad-disk.c is to do with these calls.
spoil_disk() { rule_disk "$1" "$(files_of "$1" "$2" | sed "s|.*|$3 & $4 $5|")"; }

# Nothing that a controller wants of these files ends before the disk is healed, or for so long.
stall_disk() { spoil_disk "$1" "$2" sync,write,name "${3:-600000}" 0; }

# slow_disk INDEX PART MILLISECONDS: for each sync.
slow_disk() { spoil_disk "$1" "$2" sync "$3" 0; }

# fail_disk INDEX PART CALLS: they end with an input/output error.
fail_disk() { spoil_disk "$1" "$2" "$3" 0 5; }

fill_disk() { spoil_disk "$1" all grow 0 28; }
