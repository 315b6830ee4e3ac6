# shellcheck shell=bash
# Sourced by bin/bench: what the measurements come to, as JSON and for people.
# shellcheck disable=SC2016  # jq's variables

# summary FILE: medians over the rounds, and ratios; every number of a side is under its name.
summary() {
  jq -s --argjson cores "$(nproc)" --argjson load "$(cut -d ' ' -f 1 /proc/loadavg)" '
    def median: sort | if length == 0 then null
      elif length % 2 == 1 then .[length / 2 | floor]
      else (.[length / 2 - 1] + .[length / 2]) / 2 end;
    def each(f): map(f) | median;
    def perRequest(f): each(if .answered == 0 then null else 1000 * f / .answered end);
    def side: {rounds: length, perSecond: each(.perSecond // 0), p50Ms: each(.p50Ms), p99Ms: each(.p99Ms // .maxMs),
      failed: (map((.refused // 0) + (.unknown // 0) + (.notSent // 0) + (.failed // 0)) | add),
      controllerCpuMs: perRequest(.controllerCpuSeconds), mungedCpuMs: perRequest(.mungedCpuSeconds),
      machineCpuMs: perRequest(.machineCpuSeconds), clientCpuMs: perRequest(.clientCpuSeconds // 0)};
    def ratio($f): if .slurmctld[$f] > 0 then .baton[$f] / .slurmctld[$f] else null end;
    def sides(k): group_by(k) | map({key: (.[0] | k)} + (group_by(.side) | map({(.[0].side): side}) | add)
      | . + {ratio: {perSecond: ratio("perSecond"), p50Ms: ratio("p50Ms"), controllerCpuMs: ratio("controllerCpuMs")}});
    def of($case): map(select(.case == $case));
    {cores: $cores, loadAverage: $load,
     munge: (of("munge") | if length == 0 then null else {decodesPerSecond: each(.perSecond), encodesPerSecond: each(.encodesPerSecond)} end),
     first: (of("first") | sides(.clients) | map({clients: .key} + del(.key)) | first),
     submit: (of("submit") | sides(.clients) | map({clients: .key} + del(.key))),
     throughput: (of("throughput") | sides(.clients) | map({clients: .key} + del(.key))),
     squeue: (of("squeue") | sides(.jobs) | map({jobs: .key} + del(.key))),
     query: (of("query") | sides(.jobs) | map({jobs: .key} + del(.key))),
     polled: (of("polled") | map({side, perSecond, squeuesPerSecond})),
     watch: (of("watch") | group_by([.side, .beside]) | map({side: .[0].side, beside: .[0].beside, rounds: map(.perSecond),
       perSecond: each(.perSecond), seconds: each(.seconds), controllerCpuMs: each(.controllerCpuMs),
       nodesCpuMs: each(.nodesCpuMs), nodesShare: each(.nodesShare), nodesShares: map(.nodesShare),
       squeuesPerSecond: each(.squeuesPerSecond), events: (map(.events) | max), missed: (map(.missed) | add)})
       | sort_by(.side, ({nothing: 0, watchers: 1, squeue: 2, both: 3}[.beside]))),
     large: (of("large") | . as $all | map(select(.side == "baton") | .what as $what
       | {what, nodes, jobs, baton: .value, slurmctld: ($all[] | select(.side == "slurmctld" and .what == $what) | .value)})),
     start: (of("start") | map(del(.case))),
     plan: (of("plan") | map(del(.case))), day: (of("day") | map(del(.case)))}' "$1"
}

# rows FILE PROGRAM: its tab-separated lines as a table.
rows() {
  jq -r "$2" "$1" | awk -F '\t' '
    { for (i = 1; i <= NF; i++) { cell[NR, i] = $i; if (length($i) > width[i]) width[i] = length($i) } fields = NF }
    END {
      for (row = 1; row <= NR; row++) {
        line = ""
        for (i = 1; i <= fields; i++) line = line sprintf("%" width[i] "s  ", cell[row, i])
        sub(/ +$/, "", line)
        print line
      }
    }'
}

# report FILE: a summary, for people.
report() {
  local numbers='def n($d): if . == null then "-" else (. * pow(10; $d) | round / pow(10; $d) | tostring) end;
    def sides($f; $d): (.slurmctld[$f] | n($d)), (.baton[$f] | n($d));'
  jq -r '"\n\(.cores) cores, load average \(.loadAverage); medians over the rounds; ratios are Baton/slurmctld"' "$1"
  if [ "$(jq '.submit | length' "$1")" != 0 ]; then
    printf '\nSubmissions acknowledged a second (more is better)\n'
    rows "$1" "$numbers"'(["clients", "slurmctld", "Baton", "ratio", "p50 ms slurmctld", "Baton", "p99 ms slurmctld", "Baton", "CPU ms slurmctld", "Baton", "failed slurmctld", "Baton"],
      (.submit[] | [.clients, sides("perSecond"; 0), (.ratio.perSecond | n(2)), sides("p50Ms"; 1), sides("p99Ms"; 1),
        sides("controllerCpuMs"; 2), sides("failed"; 0)])) | @tsv'
    jq -r "$numbers"'"munged alone decodes \(.munge.decodesPerSecond | n(0)) credentials a second; a submission takes one decode and, in 22.05, one encode for the answer; the client as many.",
      (.submit[-1] | "Where the time goes with \(.clients) clients, CPU ms a submission: Baton \(.baton.controllerCpuMs | n(2)), its munged \(.baton.mungedCpuMs | n(2)), the load client \(.baton.clientCpuMs | n(2)); slurmctld \(.slurmctld.controllerCpuMs | n(2)), its munged \(.slurmctld.mungedCpuMs | n(2)), the load client \(.slurmctld.clientCpuMs | n(2))."),
      (.first | "The first 2,000 after a start, \(.clients) clients: \(.slurmctld.perSecond | n(0)) a second with slurmctld, \(.baton.perSecond | n(0)) with Baton, CPU ms each \(.slurmctld.controllerCpuMs | n(2)) and \(.baton.controllerCpuMs | n(2)); then both were warmed up for the rounds."),
      "Baton acknowledges when the job is in its log on disk; slurmctld saves its state some seconds after it has acknowledged."' "$1"
  fi
  [ "$(jq '.throughput | length' "$1")" = 0 ] || throughput_rows "$1" "$numbers"
  [ "$(jq '.watch | length' "$1")" = 0 ] || watch_rows "$1" "$numbers"
  [ "$(jq '.start | length' "$1")" = 0 ] || start_rows "$1"
  [ "$(jq '.large | length' "$1")" = 0 ] || large_rows "$1" "$numbers"
  [ "$(jq '.plan | length' "$1")" = 0 ] || plan_rows "$1"
  [ "$(jq '.day | length' "$1")" = 0 ] || day_rows "$1"
  if [ "$(jq '.squeue | length' "$1")" != 0 ]; then
    printf '\nsqueue: median ms from start to end of the program, and CPU ms of the controller for each (less is better)\n'
    queue_rows "$1" squeue "$numbers"
    printf '\nThe same question from the load client, which starts no program: ms to the decoded answer, CPU ms of the controller\n'
    queue_rows "$1" query "$numbers"
    jq -r "$numbers"'.query[-1] as $q | .squeue[-1] |
      "Where the time goes with \(.jobs) jobs: of the \(.baton.p50Ms | n(0)) ms of squeue with Baton the controller computes \(.baton.controllerCpuMs | n(1)), with slurmctld \(.slurmctld.controllerCpuMs | n(1)) of \(.slurmctld.p50Ms | n(0)); the rest is squeue and munged. The queue is at rest while it is asked for."' "$1"
  fi
}

throughput_rows() {
  printf '\nEmpty jobs a second from submission to end (more is better), and CPU ms for each (less is better)\n'
  rows "$1" "$2"'(["slurmctld", "Baton", "ratio", "CPU slurmctld", "Baton", "ratio", "its munged", "all processes with Baton", "failed slurmctld", "Baton"],
    (.throughput[] | [sides("perSecond"; 0), (.ratio.perSecond | n(2)), sides("controllerCpuMs"; 2), (.ratio.controllerCpuMs | n(2)),
      (.baton.mungedCpuMs | n(2)), (.baton.machineCpuMs | n(2)), sides("failed"; 0)])) | @tsv'
  jq -r "$2"'.polled[] | "Beside 64 loops of squeue: \(.side) \(.perSecond | n(0)) jobs and \(.squeuesPerSecond | n(0)) squeue a second"' "$1"
}

large_rows() {
  jq -r '.large[0] | "\n\(.nodes) nodes and \(.jobs) waiting jobs (less is better; - where it was given up)"' "$1"
  rows "$1" "$2"'(["", "slurmctld", "Baton", "ratio"],
    (.large[] | [.what, (.slurmctld | n(1)), (.baton | n(1)), (if .slurmctld > 0 and .baton then .baton / .slurmctld else null end | n(2))])) | @tsv'
}

start_rows() {
  printf '\nA start with saved jobs: seconds from the command to the first answer (less is better)\n'
  rows "$1" '(["jobs", "slurmctld", "Baton, import", "Baton, start"],
    (.start[] | [.jobs, .slurmctldSeconds, .importSeconds, .batonSeconds])) | @tsv'
}

plan_rows() {
  printf '\nA plan that considers all waiting jobs while every node is busy: ms of processor time (less is better; > where it was given up)\n'
  rows "$1" 'def ms: (if .complete then "" else "> " end) + (.planMs | round | tostring);
    (["nodes", "waiting jobs", "slurmctld", "Baton", "Baton, a submission applied"],
    (.plan[] | [.nodes, .jobs, (.slurmctld | ms), (.baton | ms), (.baton.submissionMs * 100 | round / 100)])) | @tsv'
}

day_rows() {
  printf '\nThe same jobs of users for both controllers, a tenth more than the nodes can take; who still waits at the end has waited until then\n'
  rows "$1" '(["", "minutes", "jobs", "cores busy, %", "mean wait, s", "median wait, s", "still waiting"],
    (.day[] | [.side, .minutes, .jobs, (.busy * 1000 | round / 10), .meanWait, .medianWait, .waiting])) | @tsv'
}

queue_rows() {
  rows "$1" "$3"'(["jobs", "slurmctld", "Baton", "ratio", "CPU slurmctld", "CPU Baton", "ratio"],
    (.'"$2"'[] | [.jobs, sides("p50Ms"; 1), (.ratio.p50Ms | n(2)), sides("controllerCpuMs"; 2), (.ratio.controllerCpuMs | n(2))])) | @tsv'
}
