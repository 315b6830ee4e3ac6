/** A chart over time. A step without a value is a gap, never a line across it. */
import { Table } from '../lib/components.js';
import { dateTime, NONE } from '../lib/format.js';
import { html, useState } from '../lib/ui.js';
import { TimeAxis } from './axis.js';

const HEIGHT = 100;

/**
 * @typedef {object} Series
 * @property {string} key the field of a point
 * @property {string} title
 * @property {import('../lib/components.js').Tone} tone
 * @property {boolean} [dashed] tells the second series from the first without colour
 */

/**
 * @param {object} props
 * @param {string} props.title
 * @param {any} props.history the answer of `/api/v1/history`
 * @param {Series[]} props.series
 * @param {(value: number) => string} props.format
 * @param {(highest: number) => number} props.ceiling the top of the scale
 * @param {string} props.empty says why there is no value
 */
export function Chart({ title, history, series: all, format, ceiling, empty }) {
  const { start_time: start, end_time: end, step_seconds: step, points } = history;
  const [pointed, setPointed] = useState();
  const [listed, setListed] = useState(false);
  const values = ({ key }) => points.map((point) => point[key]).filter((value) => value >= 0);
  const series = all.filter((one) => values(one).length);
  const top = ceiling(Math.max(0, ...series.flatMap(values)));
  const steps = (end - start) / step;
  const show = (point, { key }) => (point?.[key] >= 0 ? format(point[key]) : NONE);
  const read = pointed ? points.find((point) => point.time === pointed) : points.at(-1);
  const point = ({ clientX, currentTarget }) => {
    const { left, width } = currentTarget.getBoundingClientRect();
    const at = Math.floor((steps * (clientX - left)) / width);
    setPointed(start + step * Math.max(0, Math.min(steps - 1, at)));
  };
  const summary = series.map((one) => {
    const [lowest, highest] = [Math.min(...values(one)), Math.max(...values(one))];
    return `${one.title} from ${format(lowest)} to ${format(highest)}.`;
  });
  return html`<figure class="card chart">
    <figcaption>
      <h3>${title}</h3>
      ${series.map((one) => html`<span class="key ${one.tone} ${one.dashed ? 'dashed' : ''}">
        ${one.title} <strong>${show(read, one)}</strong>
      </span>`)}
    </figcaption>
    <div class="plot">
      <div class="scale" aria-hidden="true">
        ${series.length > 0 && [top, top / 2, 0].map((value) => html`<span>${format(value)}</span>`)}
      </div>
      <div class="canvas" onPointerMove=${point} onPointerLeave=${() => setPointed()}>
        <svg viewBox="0 0 ${steps} ${HEIGHT}" preserveAspectRatio="none" role="img"
          aria-label="${title}. ${summary.join(' ') || empty}">
          <path class="rule" d="M0 0H${steps}M0 ${HEIGHT / 2}H${steps}M0 ${HEIGHT}H${steps}" />
          ${series.map((one) => html`<${Line} history=${history} series=${one} top=${top} />`)}
          ${pointed && html`<path class="pointer" d="M${(pointed - start) / step + 0.5} 0V${HEIGHT}" />`}
        </svg>
        ${series.length === 0 && html`<p class="muted" aria-hidden="true">${empty}</p>`}
      </div>
      <${TimeAxis} start=${start} end=${end} />
    </div>
    ${series.length > 0 && html`<details onToggle=${({ target }) => setListed(target.open)}>
      <summary>Values<span aria-hidden="true"> at ${dateTime(pointed ?? read.time)}</span></summary>
      ${listed && html`<div class="values" tabindex="0" role="group" aria-label="${title}: values">
        <${Table} label=${title} rows=${[...points].reverse()} rowKey=${(row) => row.time} columns=${[
          { title: 'Time', cell: (row) => dateTime(row.time) },
          ...series.map((one) => ({ title: one.title, class: 'number', cell: (row) => show(row, one) })),
        ]} />
      </div>`}
    </details>`}
  </figure>`;
}

function Line({ history: { start_time: start, step_seconds: step, points }, series, top }) {
  /** Unbroken runs of [x, y]. */
  const runs = [];
  for (const point of points.filter((one) => one[series.key] >= 0)) {
    const x = (point.time - start) / step + 0.5;
    if (runs.at(-1)?.at(-1)[0] !== x - 1) runs.push([]);
    runs.at(-1).push([x, (HEIGHT * (1 - point[series.key] / top)).toFixed(1)]);
  }
  // A run reaches half a step further on each side, so that a single value is visible.
  const lines = runs.map((run) => [[run[0][0] - 0.5, run[0][1]], ...run, [run.at(-1)[0] + 0.5, run.at(-1)[1]]]);
  const area = (line) => `M${line.join('L')}V${HEIGHT}H${line[0][0]}Z`;
  return html`<g class=${series.tone}>
    ${!series.dashed && html`<path class="area" d=${lines.map(area).join('')} />`}
    <path class="line ${series.dashed ? 'dashed' : ''}" d=${lines.map((line) => `M${line.join('L')}`).join('')} />
    <path class="dot" d="M${runs.at(-1).at(-1)}h0" />
  </g>`;
}
