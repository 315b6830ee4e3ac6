# shellcheck shell=bash
# Sourced by the scripts that move a cluster with `baton takeover` and `baton handback`: a real slurmctld with four slurmd, and
# controllers of Baton that stand by, the first on slurmctld's own host. They use the caller's top, name, release, controllers.
# shellcheck disable=SC2154

. "$bin/lib/cluster.sh"
dir=$(cluster dir "$name")
conf=$dir/conf/slurm.conf
# shellcheck disable=SC2034  # moving-jobs.sh uses it
home=$dir/home/alice
version=$(chroot "$(root_of "$release")" slurmctld -V)
version=${version##* }

# create_moving_cluster OPTION...: options of `cluster create`. It has node_count nodes, or four.
create_moving_cluster() {
  cluster create "$name" --nodes "${node_count:=4}" --controllers "$controllers" --owner $$ "$@"
  mkfifo "$dir/service" "$dir/serviced"
  serve_requests &
  service=$!
}

end_moving_cluster() {
  [ -z "${service:-}" ] || kill "$service" 2>/dev/null || true
  # shellcheck disable=SC2086  # --keep or nothing
  cluster destroy "$name" ${keep:-} >/dev/null 2>&1 || true
}

# What systemd is elsewhere: starts and stops slurmctld when it is asked to, with the options that come with the word.
serve_requests() {
  local verb options
  while read -r verb options <"$dir/service"; do
    case $verb in
      start)
        # shellcheck disable=SC2086  # several words
        cluster start "$name" controller "$release" $options || true
        ;;
      stop) cluster stop "$name" controller || true ;;
    esac
    echo "$verb" >"$dir/serviced"
  done
}
ask_service() { echo "echo $* >$dir/service; read -r done <$dir/serviced"; }

peers=
for ((i = 1; i <= controllers; i++)); do peers+=${peers:+,}c$i=ctl${i/#1/}:6900; done

start_standby() { # start_standby INDEX
  cluster start "$name" "controller$1" -- "$top/bin/baton" controller --standby --slurm-conf "$conf" \
    --data "$dir/baton$1" --id "c$1" --peers "$peers" --http "127.0.0.1:808$1" --slurm-version "$version"
}

# start_moving_cluster: slurmctld, its nodes, and controllers that stand by.
start_moving_cluster() {
  local i
  cluster start "$name" controller "$release"
  for ((i = 1; i <= node_count; i++)); do cluster start "$name" "n$i" "$release"; done
  for ((i = 1; i <= controllers; i++)); do start_standby "$i"; done
  cluster await "$name" 60
  for ((i = 1; i <= controllers; i++)); do
    await_ready "$dir/log/controller$i.out" 0 120 || die "controller $i did not serve within 120 s (logs: $dir/log)"
  done
}

# move takeover|handback [CONTROLLER [OPTION...]]: any controller can be asked; prints what the command says.
move() {
  local addresses=()
  [ -z "${2:-}" ] || addresses=("$2")
  cluster exec "$name" "$top/bin/baton" "$1" "${@:3}" --slurm-conf "$conf" --slurm-release "$release" \
    --controller "${addresses[0]:-ctl:6900}" --stop "$(ask_service stop)" --start "$(ask_service start "\$SLURMCTLD_OPTIONS")" 2>&1
}
