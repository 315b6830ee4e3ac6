/** All nodes as a grid by partition, and as a table with the same filters. */
import { Free } from '../cluster/capacity.js';
import { NodeGrid, NodeState, STATES } from '../cluster/grid.js';
import { useApi } from '../lib/api.js';
import { Card, Choice, Empty, Loaded, Page, Pager, Search, Table } from '../lib/components.js';
import { count, memory, NONE, plural } from '../lib/format.js';
import { href, setQuery } from '../lib/router.js';
import { html, useMemo } from '../lib/ui.js';

const PAGE_SIZE = 50;
const MODES = [{ value: '', title: 'All nodes' }, { value: '1', title: 'Free GPUs' }];

const filter = (changes) => setQuery({ ...changes, offset: '' });

export function Nodes({ query }) {
  const { search, partition = '', free_gpus: gpus = '' } = query;
  const answer = useApi('node-grid', { query: { search, free_gpus: gpus }, pause: 2 });
  const partitions = answer.data?.partitions.map(({ name }) => name).filter(Boolean) ?? [];
  return html`<${Page} title="Nodes" subtitle=${answer.data && plural(answer.data.names.length, 'node')} />
    <div class="toolbar">
      <${Search} label="Name, reason or GPU" value=${search} onChange=${(text) => filter({ search: text })} />
      <select aria-label="Partition" value=${partition} onChange=${({ target }) => filter({ partition: target.value })}>
        <option value="">All partitions</option>
        ${partitions.map((name) => html`<option value=${name}>${name}</option>`)}
      </select>
      <${Choice} label="Show" options=${MODES} value=${gpus} onChange=${(to) => filter({ free_gpus: to })} />
    </div>
    <${Loaded} answer=${answer}>${(grid) => html`
      <${Grids} grid=${grid} partition=${partition} state=${query.state} gpus=${Boolean(gpus)} />
      <${NodeTable} query=${query} />`}
    <//>`;
}

function Grids({ grid, partition, state, gpus }) {
  const { groups, counts } = useMemo(() => {
    const chosen = grid.partitions.filter(({ name }) => !partition || name === partition);
    const byState = {};
    for (const node of new Set(chosen.flatMap(({ nodes }) => nodes))) {
      byState[grid.states[node]] = (byState[grid.states[node]] ?? 0) + 1;
    }
    const shown = chosen
      .map(({ name, nodes }) => ({ name, nodes: state ? nodes.filter((node) => grid.states[node] === state) : nodes }))
      .filter(({ nodes }) => nodes.length);
    return { groups: shown, counts: byState };
  }, [grid, partition, state]);
  const total = groups.reduce((sum, { nodes }) => sum + nodes.length, 0);
  return html`<${Card}>
    <div class="legend" role="group" aria-label="Filter by state">
      ${Object.keys(STATES).filter((one) => counts[one] || one === state).map((one) => html`
        <button key=${one} aria-pressed=${one === state} onClick=${() => filter({ state: one === state ? '' : one })}>
          <${NodeState} state=${one} /> <span class="muted">${count(counts[one] ?? 0)}</span>
        </button>`)}
    </div>
    ${groups.map(({ name = 'Other nodes', nodes }) => html`
      <${NodeGrid} key=${name} title=${name} grid=${grid} nodes=${nodes} total=${total} gpus=${gpus} />`)}
    ${groups.length === 0 && html`<${Empty} title="No node matches"><a href=${href(['nodes'])}>Show all nodes</a><//>`}
  <//>`;
}

const COLUMNS = [
  { title: 'Node', cell: (node) => html`<a class="clip" href=${href(['nodes', node.name])}>${node.name}</a>` },
  { title: 'State', cell: (node) => html`<${NodeState} state=${node.state} />` },
  { title: 'Free CPUs', cell: (node) => html`<${Free} of=${node.cpus} />` },
  { title: 'Free GPUs', cell: (node) => html`<${Free} of=${node.gpus} />` },
  { title: 'GPU type', class: 'wide', cell: (node) => node.gpu_types.join(', ') || NONE },
  { title: 'Free memory', class: 'wide', cell: (node) => html`<${Free} of=${node.memory_mib} format=${memory} />` },
  { title: 'Partitions', class: 'wide', cell: (node) => html`<span class="clip">${node.partitions.join(', ')}</span>` },
  { title: 'Reason', class: 'wide grow', cell: (node) => node.reason },
];

function NodeTable({ query: { search, partition, state, free_gpus, offset } }) {
  const answer = useApi('nodes', { query: { search, partition, state, free_gpus, offset, limit: PAGE_SIZE }, pause: 2 });
  return html`<${Loaded} answer=${answer}>${(data) => data.total > 0 && html`<${NodeRows} data=${data} />`}<//>`;
}

function NodeRows({ data }) {
  const useful = {
    'Free GPUs': data.nodes.some((node) => node.gpus.total),
    'GPU type': data.nodes.some((node) => node.gpu_types.length),
  };
  return html`<${Card} flush>
    <${Table} label="Nodes" rows=${data.nodes} rowKey=${(node) => node.name}
      columns=${COLUMNS.filter(({ title }) => useful[title] ?? true)} />
    <${Pager} total=${data.total} offset=${data.offset} limit=${PAGE_SIZE} onOffset=${(to) => setQuery({ offset: to || '' })} />
  <//>`;
}
