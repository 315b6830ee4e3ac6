# shellcheck shell=bash
# Sourced by those who use a test cluster, after common.sh: the program `cluster` as a function.
. "${BASH_SOURCE[0]%/*}/cluster-login.sh"
export LC_ALL=C # for any other locale, each program reads a dozen files

# client_words NAME RELEASE USER COMMAND...: sets `words` to what runs COMMAND as `cluster client` does; fails until a first client was there.
client_words() {
  local name=$1 dir=$BATON_CLUSTERS/$1 BATON_JAVA_OPTS=${BATON_JAVA_OPTS-$brief_java}
  login_words "${@:2}"
}

# cluster COMMAND...: clients are started without that program, which costs as much as most of them, and tests start thousands.
cluster() {
  local words=()
  if [ "$1" = client ] && [ $# -gt 4 ] && client_words "${@:2}"; then
    "${words[@]}"
  else
    "${BASH_SOURCE[0]%/*}/cluster" "$@"
  fi
}

# job_output FILE...: what jobs wrote. If a killed controller breaks slurmstepd's connection, slurmstepd says so there and sends again.
job_output() { grep -hEv 'error: .*slurm_(msg|bufs)_sendto' "$@" 2>/dev/null || true; }
