/** One node: its state and the reason for it, what is free, and its jobs. */
import { FreeStat } from '../cluster/capacity.js';
import { NodeState, STATES } from '../cluster/grid.js';
import { useApi } from '../lib/api.js';
import { Card, Empty, Facts, JobState, Loaded, Notice, Page, Table, Time } from '../lib/components.js';
import { count, memory, NONE, words } from '../lib/format.js';
import { href } from '../lib/router.js';
import { html } from '../lib/ui.js';

const COLUMNS = [
  { title: 'Job', cell: (job) => html`<a href=${href(['jobs', job.id])}>${job.id}</a>` },
  { title: 'Name', class: 'grow', cell: (job) => html`<bdi class="job-name" title=${job.name}>${job.name}</bdi>` },
  { title: 'User', cell: (job) => html`<span class="clip">${job.user}</span>` },
  { title: 'State', class: 'wide', cell: (job) => html`<${JobState} state=${job.state} />` },
  { title: 'CPUs', class: 'number', cell: (job) => count(job.cpus) },
  { title: 'GPUs', class: 'number', cell: (job) => job.gpus || NONE },
  { title: 'Memory', class: 'number wide', cell: (job) => memory(job.memory_mib) },
  { title: 'Ends by', class: 'number wide', cell: (job) => html`<${Time} time=${job.end_time} />` },
];

export function Node({ params: { name } }) {
  const answer = useApi(`nodes/${encodeURIComponent(name)}`);
  return html`<${Page} title=${name} subtitle=${answer.data && html`<${NodeState} state=${answer.data.node.state} />`} />
    <${Loaded} answer=${answer}>${({ node, jobs, ...more }) => html`
      ${node.reason && html`<${Notice} tone=${STATES[node.state]?.tone === 'bad' ? 'bad' : 'wait'}>
        <strong>Reason: </strong>${node.reason}
        ${more.reason_time && html`<span class="muted"> · since <${Time} time=${more.reason_time} /></span>`}
      <//>`}
      <div class="stats">
        <${FreeStat} label="Free CPUs" of=${node.cpus} />
        <${FreeStat} label="Free GPUs" of=${node.gpus} />
        <${FreeStat} label="Free memory" of=${node.memory_mib} format=${memory} />
      </div>
      <${Card} title="Jobs on this node" flush>
        ${jobs.length
          ? html`<${Table} label="Jobs on this node" columns=${COLUMNS} rows=${jobs} rowKey=${(job) => job.id} />`
          : html`<${Empty} title=${node.cpus.allocated ? 'No jobs that you may see' : 'No jobs'} />`}
      <//>
      <${Card} title="Details"><${Facts} facts=${facts(node, more)} /><//>`}
    <//>`;
}

function facts(node, more) {
  const partitions = node.partitions.map((partition, i) =>
    html`${i > 0 && ', '}<a href=${href(['nodes'], { partition })}>${partition}</a>`);
  return [
    ['Partitions', partitions.length > 0 && partitions],
    ['Flags', node.flags.map(words).join(', ')],
    ['Reservation', more.reservation && html`<a href=${href(['reservations'])}>${more.reservation}</a>`],
    ['Features', more.features],
    ['GRES', more.gres],
    ['Load', more.load],
    ['Booted', more.boot_time && html`<${Time} time=${more.boot_time} />`],
    ['slurmd', more.slurmd_version],
    ['Comment', more.comment],
  ];
}
