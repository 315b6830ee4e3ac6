/** What is free and what waits now, and how the last day or week went. */
import { Free, FreeStat } from '../cluster/capacity.js';
import { Chart } from '../cluster/chart.js';
import { useApi } from '../lib/api.js';
import { Badge, Card, Choice, Loaded, Notice, Page, Stat, Table } from '../lib/components.js';
import { count, duration, memory, NONE, plural, words } from '../lib/format.js';
import { href, setQuery } from '../lib/router.js';
import { html } from '../lib/ui.js';

const RANGES = [{ value: 'day', title: 'Last day' }, { value: 'week', title: 'Last week' }];
const OUT_OF_SERVICE = ['down', 'drained', 'unavailable'];
/** Tops of the scale whose halves are round too, in seconds. */
const ROUND_WAITS = [60, 120, 600, 1200, 3600, 7200, 14400, 28800, 43200, 86400];
const WITHHELD = 'Only operators may see this (PrivateData).';

export function Overview({ query }) {
  const cluster = useApi('cluster', { pause: 2 });
  const range = query.range === 'week' ? 'week' : 'day';
  const history = useApi('history', { query: { range }, every: 60, pause: 30 });
  const { name, release, nodes } = cluster.data ?? {};
  const subtitle = name && [name, nodes && plural(nodes.total, 'node'), `Slurm ${release}`].filter(Boolean).join(' · ');
  return html`<${Page} title="Overview" subtitle=${subtitle} />
    <${Loaded} answer=${cluster}>${(data) => html`
      ${data.phase !== 'active' && html`<${Notice} tone="wait">
        Baton does not run this cluster now, so these figures are not the cluster's. See${' '}
        <a href=${href(['migration'])}>Migration</a>.
      <//>`}
      <${Totals} ...${data} />
      ${data.partitions?.length > 0 && html`<${Partitions} ...${data} />`}
      <${History} range=${range} answer=${history} />`}
    <//>`;
}

const waited = (jobs, now) => jobs.waiting_since && duration(now - jobs.waiting_since);

function Totals({ nodes, jobs, time }) {
  const out = OUT_OF_SERVICE.reduce((sum, state) => sum + (nodes?.states[state] ?? 0), 0);
  const inService = nodes?.states.draining ? `${count(nodes.states.draining)} draining` : 'all in service';
  return html`<div class="stats">
    <${FreeStat} label="Free CPUs" of=${nodes?.cpus} />
    <${FreeStat} label="Free GPUs" of=${nodes?.gpus} />
    <${FreeStat} label="Free memory" of=${nodes?.memory_mib} format=${memory} />
    ${nodes && html`<${Stat} label="Idle nodes" value=${count(nodes.states.idle ?? 0)}
      detail=${out ? `${count(out)} out of service` : inService} />`}
    <${Stat} label="Running jobs" value=${count(jobs.running)} />
    <${Stat} label="Pending jobs" value=${count(jobs.pending)}
      detail=${waited(jobs, time) && `oldest ${waited(jobs, time)}`} />
  </div>`;
}

function Partitions({ partitions, nodes, time }) {
  const name = (row) => html`<span class="names">
    ${nodes ? html`<a class="clip" href=${href(['nodes'], { partition: row.name })}>${row.name}</a>` : row.name}
    ${row.is_default && html`<span class="muted wide">default</span>`}
    ${row.state !== 'up' && html`<${Badge} tone=${row.state === 'drain' ? 'wait' : 'bad'}>${words(row.state)}<//>`}
  </span>`;
  const number = (title, cell, more = '') => ({ title, cell, class: `number ${more}` });
  const columns = [
    { title: 'Partition', cell: name },
    nodes && { title: 'Free CPUs', cell: (row) => html`<${Free} of=${row.nodes.cpus} />` },
    nodes?.gpus.total && { title: 'Free GPUs', cell: (row) => html`<${Free} of=${row.nodes.gpus} />` },
    nodes && number('Idle nodes', ({ nodes: { states, total } }) =>
      html`${count(states.idle ?? 0)}<span class="muted"> of ${count(total)}</span>`, 'wide'),
    number('Running', (row) => count(row.jobs.running), 'wide'),
    number('Pending', (row) => count(row.jobs.pending)),
    number('Longest wait', (row) => waited(row.jobs, time) || NONE, 'wide'),
    number('Time limit', (row) => (row.max_time_seconds >= 0 ? duration(row.max_time_seconds) : 'none'), 'wide'),
  ];
  return html`<${Card} flush>
    <${Table} label="Partitions" columns=${columns.filter(Boolean)} rows=${partitions} rowKey=${(row) => row.name} />
  <//>`;
}

/** The next 2, 4, 6 or 10 times a power of ten. */
function roundCount(highest) {
  const power = 10 ** Math.floor(Math.log10(Math.max(1, highest)));
  return power * [2, 4, 6, 10].find((factor) => factor * power >= highest);
}

const roundWait = (highest) => ROUND_WAITS.find((top) => top >= highest) ?? 86400 * roundCount(highest / 86400);

function History({ range, answer }) {
  return html`<div class="section-head">
      <h2>History</h2>
      <${Choice} label="Range" options=${RANGES} value=${range} onChange=${(to) => setQuery({ range: to })} />
    </div>
    <${Loaded} answer=${answer}>${(history) => {
      const why = (withheld, otherwise) =>
        withheld ? WITHHELD : history.points.length ? otherwise : 'No samples yet.';
      return html`<div class="columns">
          <${Chart} title="Utilisation" history=${history} ceiling=${() => 100}
            format=${(value) => `${Math.round(value)}%`} empty=${why(history.nodes_withheld, 'No nodes.')}
            series=${[
              { key: 'cpu_percent', title: 'CPUs', tone: 'busy' },
              { key: 'gpu_percent', title: 'GPUs', tone: 'good', dashed: true },
            ]} />
          <${Chart} title="Waiting time" history=${history} ceiling=${roundWait} format=${duration}
            empty=${why(history.jobs_withheld, 'No job has started.')}
            series=${[{ key: 'wait_seconds', title: 'Mean of started jobs', tone: 'wait' }]} />
          <${Chart} title="Jobs" history=${history} ceiling=${roundCount}
            format=${(value) => count(Math.round(value))} empty=${why(history.jobs_withheld, 'No jobs.')}
            series=${[
              { key: 'running', title: 'Running', tone: 'busy' },
              { key: 'pending', title: 'Pending', tone: 'wait', dashed: true },
            ]} />
        </div>
        ${!history.whole_cluster && html`<p class="muted">
          The charts cover only the partitions that are open to everybody.
        </p>`}`;
    }}<//>`;
}
