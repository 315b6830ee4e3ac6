# shellcheck shell=bash
# Sourced by the drills. It uses the caller's cluster, name and home.
# shellcheck disable=SC2154

# judge_jobs WORKLOAD: passes the controller's jobs to the judge, without those of ignored_user.
judge_jobs() {
  cluster client "$name" 22.05 root scontrol -o show jobs | grep -v " UserId=${ignored_user:-nobody}(" >"$home/jobs"
  "$bin/drills/judge" "$1" "$home"
}

# await COMPLAINT COMMAND...: until it succeeds.
await() {
  local complaint=$1 deadline=$((SECONDS + 120))
  shift
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || { keep_cluster; die "$complaint (logs: $dir/log)"; }
    sleep 0.5
  done
}
