/**
 * Nodes as a grid of cells. A row's cells of one state are one SVG path, so 10,000 nodes cost
 * few elements. For the keyboard and screen readers a grid is one list box.
 */
import { plural, words } from '../lib/format.js';
import { href } from '../lib/router.js';
import { html, useEffect, useMemo, useRef, useState } from '../lib/ui.js';

/** Cells are 10 units wide, and this far apart. */
const PITCH = 12;
const CELL_SIZES = [30, 24, 18, 12, 9, 6];
/** The height in pixels that all grids together aim to stay within. */
const TALLEST = 720;
const BODY = 'm2 0h6q2 0 2 2v6q0 2-2 2h-6q-2 0-2-2v-6q0-2 2-2z';
const LOWER_HALF = 'm0 5h10v3q0 2-2 2h-6q-2 0-2-2z';
const SLASH = 'm2 7 5-5 1 1-5 5z';

/** Each state has a tone and a mark of its own. */
export const STATES = {
  idle: { tone: 'good', mark: '' },
  mixed: { tone: 'busy', mark: LOWER_HALF },
  allocated: { tone: 'busy', mark: BODY },
  completing: { tone: 'busy', mark: 'm3 3h4v4h-4z' },
  reserved: { tone: 'wait', mark: 'm5 2 3 3-3 3-3-3z' },
  powered_down: { tone: 'idle', mark: 'm2.5 4.3h5v1.4h-5z' },
  draining: { tone: 'wait', mark: 'm9.4 .6q.6 .6 .6 1.4v6q0 2-2 2h-6q-.8 0-1.4-.6z' },
  drained: { tone: 'wait', mark: SLASH },
  unavailable: { tone: 'bad', mark: 'm4.3 2h1.4v3.8h-1.4zm0 4.7h1.4v1.4h-1.4z' },
  down: { tone: 'bad', mark: `${SLASH}m0-4 1-1 5 5-1 1z` },
};

/** A newer controller may know more states. */
const look = (state) => STATES[state] ?? { tone: 'idle', mark: '' };

/** @param {{ state: string, origins: string[] }} props one "move to" for each cell */
function Cells({ state, origins, plain }) {
  const { tone, mark } = look(state);
  return html`<g class=${tone}>
    <path class="cell" d=${origins.join(BODY) + BODY} />
    ${mark && !plain && html`<path class="mark" d=${origins.join(mark) + mark} />`}
  </g>`;
}

/** A state in words, with its cell. */
export function NodeState({ state }) {
  return html`<span class="node-state">
    <svg viewBox="0 0 ${PITCH} ${PITCH}" aria-hidden="true"><${Cells} state=${state} origins=${['M1 1']} /></svg>
    ${words(state)}
  </span>`;
}

/** The width in pixels of the element that gets the returned reference. */
function useWidth() {
  const element = useRef();
  const [width, setWidth] = useState(0);
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(entry.contentRect.width));
    observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  return [element, width];
}

/** Pixels from cell to cell: the more nodes and the less room, the smaller. A digit needs 18. */
function cellSize(total, width, gpus) {
  const fitting = CELL_SIZES.find((size) => total * size * size <= width * TALLEST) ?? CELL_SIZES.at(-1);
  return gpus ? Math.max(18, fitting) : fitting;
}

const origin = (place, columns) => [(place % columns) * PITCH + 1, Math.floor(place / columns) * PITCH + 1];

/** Row by row: a browser paints a path again for every tile of the screen that it touches. */
function drawStates(grid, nodes, columns, plain) {
  const rows = [];
  nodes.forEach((node, place) => {
    const byState = (rows[Math.floor(place / columns)] ??= {});
    (byState[grid.states[node]] ??= []).push(`M${origin(place, columns)}`);
  });
  return rows.map((byState) => Object.entries(byState).map(([state, origins]) =>
    html`<${Cells} key=${state} state=${state} origins=${origins} plain=${plain} />`));
}

/** One text for each row, with one character for each cell. */
function drawFreeGpus(grid, nodes, columns) {
  const centres = Array.from({ length: columns }, (_, column) => (column + 0.5) * PITCH).join(' ');
  const digit = (node) => (grid.free_gpus[node] > 9 ? '+' : grid.free_gpus[node]);
  return Array.from({ length: Math.ceil(nodes.length / columns) }, (_, row) => html`
    <text x=${centres} y=${(row + 0.5) * PITCH} dy="2.3">
      ${nodes.slice(row * columns, (row + 1) * columns).map(digit).join('')}
    </text>`);
}

/**
 * @param {object} props
 * @param {string} props.title
 * @param {any} props.grid the answer of `/api/v1/node-grid`
 * @param {number[]} props.nodes indexes into its lists; at least one
 * @param {number} props.total the cells of all grids, which share one size
 * @param {boolean} props.gpus whether cells show their number of free GPUs
 */
export function NodeGrid({ title, grid, nodes, total, gpus }) {
  const [element, width] = useWidth();
  const [wanted, setWanted] = useState(null);
  const size = cellSize(total, width, gpus);
  const columns = Math.max(1, Math.floor(width / size));
  const rows = Math.ceil(nodes.length / columns);
  const cells = useMemo(
    () => width > 0 && [drawStates(grid, nodes, columns, gpus), gpus && drawFreeGpus(grid, nodes, columns)],
    [grid, nodes, columns, gpus],
  );
  const place = wanted === null ? null : Math.min(wanted, nodes.length - 1);
  const open = (at) => at !== null && (location.hash = href(['nodes', grid.names[nodes[at]]]));
  const under = ({ clientX, clientY, currentTarget }) => {
    const { left, top } = currentTarget.getBoundingClientRect();
    const at = Math.floor((clientY - top) / size) * columns + Math.floor((clientX - left) / size);
    return at >= 0 && at < nodes.length ? at : null;
  };
  const onKey = (event) => {
    const step = {
      ArrowLeft: -1, ArrowRight: 1, ArrowUp: -columns, ArrowDown: columns, Home: -Infinity, End: Infinity,
    }[event.key];
    if (event.key === 'Enter') open(place);
    if (!step || event.altKey || event.metaKey) return;
    event.preventDefault();
    setWanted((old) => Math.max(0, Math.min(nodes.length - 1, (old ?? 0) + step)));
    requestAnimationFrame(() => element.current?.querySelector('.cursor')?.scrollIntoView({ block: 'nearest' }));
  };
  const described = place !== null && describe(grid, nodes[place]);
  const id = described && encodeURIComponent(`${title}/${grid.names[nodes[place]]}`);
  const [x, y] = origin(place ?? 0, columns);
  return html`<section class="grid">
    <div class="grid-head">
      <h2>${title}</h2>
      <span class="muted" aria-hidden="true">${described || plural(nodes.length, 'node')}</span>
    </div>
    <div ref=${element} role="listbox" tabindex="0" aria-label="Nodes of ${title}"
      aria-activedescendant=${id || undefined} onKeyDown=${onKey}
      onFocus=${() => setWanted((old) => old ?? 0)} onBlur=${() => setWanted(null)}>
      ${cells && html`<svg width=${columns * size} height=${rows * size} aria-hidden="true"
        viewBox="0 0 ${columns * PITCH} ${rows * PITCH}" onClick=${(event) => open(under(event))}
        onPointerMove=${(event) => setWanted(under(event))} onPointerLeave=${() => setWanted(null)}>
        ${cells}
        ${described && html`<path class="cursor" d="M${x} ${y}${BODY}" />`}
      </svg>`}
      ${described && html`<span key=${id} id=${id} class="unseen" role="option" aria-selected="true"
        aria-posinset=${place + 1} aria-setsize=${nodes.length}>${described}</span>`}
    </div>
  </section>`;
}

function describe(grid, node) {
  const gpus = grid.free_gpus[node] > 0 ? ` and ${plural(grid.free_gpus[node], 'GPU')}` : '';
  const state = words(grid.states[node]).toLowerCase();
  return `${grid.names[node]}: ${state}, ${plural(grid.free_cpus[node], 'CPU')}${gpus} free`;
}
