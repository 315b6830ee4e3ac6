#!/usr/bin/env bash
# every-kind-jobs.sh ROUNDS FOLDER: as a user on a cluster's login host, submits held jobs with each option of sbatch, ROUNDS times over.
# Prints a line ID|OPTIONS for each, and refused|OPTIONS|WHY. A job leaves a line in FOLDER/ITS-ID when it runs. Jobs named `never`
# are not to run: they would reboot nodes, or want what no node has. Part of bin/migration/every-kind.
set -euo pipefail
rounds=$1 folder=$2
cd "$HOME"
work="echo x >>$folder/\$SLURM_JOB_ID"
mkdir -p 'out dir' "$folder"
printf 'n1\nn2\n' >nodefile

submit() { # submit SBATCH-ARGUMENT...
  local said
  if said=$(sbatch --parsable -H "$@" 2>&1 </dev/null); then
    printf '%s|%s\n' "${said##*$'\n'}" "${*@Q}"
  else
    printf 'refused|%s|%s\n' "${*@Q}" "${said//$'\n'/ / }"
  fi
}
job() { submit "$@" --wrap "$work"; }
never() { submit -J never "$@" --wrap "$work"; }
each() { # each OPTION VALUE...
  local option=$1 value
  shift
  for value in "$@"; do job "$option$value"; done
}

one_round() {
  local base array word
  # memory, processors, nodes
  each --mem= 1 3 7 511 513 1023 1025 1K 1025K 1G 1000 1001 1999
  each --mem-per-cpu= 1 3 333 1023
  job --mem-per-gpu=77 --gpus=1
  each -n 1 3 7 13
  each -c 1 3 5
  job -n 3 -c 2
  job -n 5 -N 3
  job -N 2-3
  job -N 1-4 -n 4
  job -N 2 --ntasks-per-node=3
  job -N 2 --ntasks-per-socket=1
  job --ntasks-per-gpu=2 --gpus=2
  job -N 2 --mincpus=5
  job --tmp=1
  job --use-min-nodes -N 1-3
  # times
  each -t 1 59 60 61 0:30 0:59 1:00:00 23:59:59 1-0 1-01:01:01 365-0
  job -t 100 --time-min=7
  each --begin= now+1 now+61 midnight tomorrow now+3weeks 2030-01-01T12:34:56
  job --deadline=now+1day -t 5
  job --begin=now+1hour --deadline=now+2days -t 30 --time-min=3
  each --delay-boot= 0 90
  # names and other texts
  each --job-name= ' ' 'a b' "it's" 'say "hi"' 'Größe-日本語-🚀' 'back\slash' 'pipe|comma,semi;' '%x%j%%' 'a=b c=d' null '(null)' "$(printf 'x%.0s' {1..1024})"
  each --comment= ' ' 'one "quote" and '"it's" 'ünï=cödé 日本' $'two\nlines' 'a=b Comment=c' '{"json": [1, {"a": null}]}' "$(printf 'c%.0s' {1..1024})"
  each --chdir= /tmp "$HOME"
  each --output= /dev/null 'out dir/%j.%a.%A.%N.%u.%x.%%.txt' 'Ü%j' '%10j.out' 'a\b%j' "$(printf 'o%.0s' {1..200})%j"
  job --error=err.%j --input=/dev/null
  each --open-mode= append truncate
  each --account= physics chemistry
  each --wckey= blue
  each --mail-type= NONE BEGIN,END,FAIL,REQUEUE TIME_LIMIT_50,ARRAY_TASKS
  job --mail-type=INVALID_DEPEND --mail-user='a b@example.org'
  # which nodes
  each --nodelist= n1 'n[1-2]' n2,n1
  job -F nodefile
  job -x n3
  job -w n1 -x n2
  each --constraint= fast 'fast&ssd' 'fast|slow'
  job -C '[fast|slow]' -N 2
  job -C 'fast*1&slow*2' -N 3
  job -C '[fast*1&slow*1]' -N 2
  job --prefer=fast
  job --prefer='slow&big' -C 'fast|slow'
  job --contiguous
  job --exclusive
  job --exclusive=user
  never --exclusive=mcs
  job --oversubscribe
  job -O -n 9
  job --core-spec=1
  job -B 1:2
  job --sockets-per-node=1
  job --cores-per-socket=3
  job --threads-per-core=1
  each --hint= nomultithread multithread compute_bound memory_bound
  for word in block cyclic plane=3 block:cyclic cyclic:block:fcyclic block:block,Pack block,NoPack; do job -n 4 -N 2 -w n1,n2 -m "$word"; done
  # devices and licences
  each --gres= gpu:1 gpu:a100:2 gpu none gpu:a100:1,gpu:v100:1
  each --gpus= 1 a100:3 v100:1,a100:1
  job --gpus-per-node=2
  job --gpus-per-node=a100:1 -N 2
  job --gpus-per-task=1 -n 3
  job --gpus-per-socket=1 --sockets-per-node=1
  job --gpus=2 --cpus-per-gpu=3
  job --gpus=2 --gpu-bind=single:1
  job --gpus=2 --gpu-freq=medium,memory=high
  each --gres-flags= enforce-binding disable-binding
  job --tres-per-task=gres/gpu:1 -n 2
  each --licenses= matlab matlab:3 matlab:1,ansys:2 'matlab:1|ansys:2'
  # partitions, QOS, priority
  each --partition= main,short gpu hidden big byhand off
  each --qos= normal urgent narrow
  each --nice= 0 1 100 10000 2147483645
  # behaviour
  job --requeue
  job --no-requeue
  job --no-kill
  each --kill-on-invalid-dep= yes no
  each --signal= 10 USR1@60 B:USR2@65535 R:TERM@30
  job --spread-job -N 2
  each --switches= 1 2@10:00
  never --reboot
  each --wait-all-nodes= 0 1
  job --get-user-env
  each --export= NONE ALL "A=1,B='x y'" NIL 'ALL,Ü=ö' EMPTY=
  each --propagate= ALL NONE NOFILE,STACK
  each --cpu-freq= high low-medium:ondemand 2400000
  each --profile= none task,energy
  each --acctg-freq= task=10,energy=5 0 77
  never --container=/tmp/oci
  never --network=devname=mlx
  job --extra='a=b'
  job --resv-ports=2
  never --mem=300G
  never -L matlab:1000
  # arrays
  each --array= 0 1-10 1-10%3 1,3,5-9:2 7%1 999,1000
  never -a 0-99%7
  job -a 1-5 -J 'arr ü' -o '%A_%a_%x'
  job -a 1-3 -N 2 -n 3 --gres=gpu:1
  # dependencies
  base=$(sbatch --parsable -H --wrap "$work")
  array=$(sbatch --parsable -H -a 1-8 --wrap "$work")
  for word in after afterany afterok; do job -d "$word:$base"; done
  never -d "afternotok:$base" # it cannot be fulfilled
  job -d "aftercorr:$array" -a 1-8
  job -d "after:$base+1"
  job -d "afterok:$base,afterany:$array"
  job -d "afterok:$base?afterany:$array"
  job -d "afterok:${array}_3:${array}_4"
  job -d singleton
  # components of a heterogeneous job
  submit -n 1 : -n 2 --wrap "$work"
  submit -J a -n 1 : -J b -n 3 -p short -t 5 : -J 'ü' --gpus=1 --wrap "$work"
  submit -L matlab:1 -n 1 : -L ansys:2 --wrap "$work"
  submit -n 1 : -n 1 --comment='second one' -x n1 --wrap "$work"
  # scripts
  printf '#!/bin/bash\n#SBATCH -J "from script ü"\n#SBATCH --comment="a # b"\n%s\nprintf "%%s\\n" "$@"\n' "$work" >'a script ü.sh'
  for word in '' one 'two words' "it's" '"q"' $'new\nline' "\\" "\$HOME" '*'; do submit 'a script ü.sh' "$word" tail; done
  { printf '#!/bin/sh\n%s\nexit\n' "$work"; head -c 1000000 /dev/zero | tr '\0' '#'; echo; } >large.sh
  submit large.sh
  LARGE=$(head -c 100000 /dev/zero | tr '\0' v) EMPTY='' LINES2=$'a\nb' job -J environment
}

for ((round = 0; round < rounds; round++)); do one_round; done
