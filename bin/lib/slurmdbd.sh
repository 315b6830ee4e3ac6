# shellcheck shell=bash
# Sourced by scripts: MariaDB and slurmdbd beside a test cluster, on its host login. It uses the caller's cluster, name and
# release.
# shellcheck disable=SC2154

# Roots made before they held slurmdbd get it now; a change of Slurm's version there is refused.
ensure_slurmdbd() {
  local root
  root=$(root_of "$1")
  [ ! -x "$root/usr/sbin/slurmdbd" ] || return 0
  say "adding slurmdbd to the root of $1"
  # shellcheck disable=SC2016  # expanded by the inner shell
  (
    flock 9
    unshare --mount --propagation private sh -ec '
      mount -t proc proc "$1/proc"
      chroot "$1" sh -ec "
        export DEBIAN_FRONTEND=noninteractive LC_ALL=C
        apt-get -q update
        apt-get -q -y --no-upgrade install slurmdbd
        apt-get clean"' sh "$root"
  ) 9>"$BATON_CACHE/roots/$(suite_of "$1").lock" >"$BATON_CACHE/roots/slurmdbd-$1.log" 2>&1 ||
    die "slurmdbd could not be added ($BATON_CACHE/roots/slurmdbd-$1.log)"
}

# No test cuts the database's power, and its syncs and its 96 MiB log took most of a cluster's start.
database_options=(--debug-no-sync --innodb-flush-log-at-trx-commit=2 --innodb-doublewrite=0 --innodb-log-file-size=8M)

# All of these end with the cluster, being in its network namespace. Each has its own session, like the other daemons: Linux shares
# processor time among sessions, and on a busy machine those in the test's session would starve.
start_database() {
  local dir
  dir=$("$cluster" dir "$name")
  mkdir -p "$dir/mysql" "$dir/mysql.tmp"
  chown mysql: "$dir/mysql" "$dir/mysql.tmp"
  # A server that starts clears its TMPDIR of others' tables.
  TMPDIR=$dir/mysql.tmp mariadb-install-db --no-defaults --datadir="$dir/mysql" --user=mysql \
    --auth-root-authentication-method=normal --skip-test-db "${database_options[@]}" >"$dir/log/install-db.out" 2>&1 ||
    die "no database could be made: $(tail -n 3 "$dir/log/install-db.out")"
  printf '%s\n' 'CREATE DATABASE slurm;' "CREATE USER slurm@'%' IDENTIFIED BY 'slurm';" \
    "GRANT ALL ON slurm.* TO slurm@'%';" >"$dir/mysql.sql"
  run_database
}

run_database() {
  local dir
  dir=$("$cluster" dir "$name")
  : >"$dir/log/mariadbd.out"
  # `cluster exec` does not pass TMPDIR on.
  "$cluster" exec "$name" setsid mariadbd --no-defaults --datadir="$dir/mysql" --tmpdir="$dir/mysql.tmp" --user=mysql \
    --bind-address=10.77.0.99 --socket="$dir/mysql/socket" --init-file="$dir/mysql.sql" --skip-name-resolve \
    "${database_options[@]}" >>"$dir/log/mariadbd.out" 2>&1 </dev/null &
  database=$!
  await_start MariaDB 'ready for connections' "$dir/log/mariadbd.out"
}

# await_start WHO WORDS LOG: until a program says in its log that it has started.
await_start() {
  local round
  for ((round = 0; round < 1800; round++)); do
    ! grep -qs "$2" "$3" || return 0
    [ -d "${3%/*}" ] || die "the cluster was destroyed while $1 started"
    sleep 0.1
  done
  die "$1 does not start ($3)"
}

# slurmdbd_socket names another munged than the cluster's.
start_slurmdbd() {
  local dir conf
  dir=$("$cluster" dir "$name")
  conf=$dir/conf/$release/slurmdbd.conf
  cat >"$conf" <<CONF
$(grep -E '^Auth(Type|Info)=' "$dir/conf/slurm.conf" | sed "s|$dir/munge/socket|${slurmdbd_socket:-&}|")
DbdHost=login
SlurmUser=slurm
StorageType=accounting_storage/mysql
StorageHost=10.77.0.99
StorageUser=slurm
StoragePass=slurm
StorageLoc=slurm
LogFile=$dir/log/slurmdbd.log
PidFile=/run/slurmdbd.pid
TrackWCKey=yes
CONF
  # slurmrestd passes a caller's token to slurmdbd too.
  sed -n '/^AuthAlt/p' "$dir/conf/slurm.conf" >>"$conf"
  chmod 600 "$conf"
  chown slurm: "$conf"
  # what it said before it was started again
  [ ! -e "$dir/log/slurmdbd.log" ] || cat "$dir/log/slurmdbd.log" >>"$dir/log/slurmdbd.log.before"
  rm -f "$dir/log/slurmdbd.log"
  "$cluster" client "$name" "$release" root setsid slurmdbd -D >"$dir/log/slurmdbd.out" 2>&1 </dev/null &
  slurmdbd=$!
  await_start slurmdbd 'slurmdbd version .* started' "$dir/log/slurmdbd.log"
}

# Before slurmdbd knows the cluster, sacctmgr can add nothing to it.
await_registered() {
  local round
  for ((round = 0; round < 120; round++)); do
    [ -z "$("$cluster" client "$name" "$release" root sacctmgr -n -P show cluster format=cluster 2>/dev/null)" ] || return 0
    sleep 0.5
  done
  die "the controller does not register with slurmdbd"
}

stop_slurmdbd() {
  kill "$slurmdbd"
  wait "$slurmdbd" || true
}
