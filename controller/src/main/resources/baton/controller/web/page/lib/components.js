/** The parts that views are made of. Their looks are in style.css. */
import { count, dateTime, NONE, relative, words } from './format.js';
import { html, useEffect, useLayoutEffect, useRef, useState } from './ui.js';

/**
 * Each tone has a colour and a shape, so that none depends on colour alone.
 * @typedef {'good' | 'busy' | 'wait' | 'bad' | 'idle'} Tone
 */

/** A view's heading, which also names the tab. Children stand at its right. */
export function Page({ title, subtitle, children }) {
  useEffect(() => void (document.title = `${title} · Baton`), [title]);
  return html`<div class="page-head">
    <div><h1>${title}</h1>${subtitle && html`<p class="muted">${subtitle}</p>`}</div>
    <div class="actions">${children}</div>
  </div>`;
}

/** A section. `flush` drops the padding, for a table. */
export function Card({ title, aside, flush, children }) {
  return html`<section class="card ${flush ? 'flush' : ''}" aria-label=${title}>
    ${title && html`<div class="card-head"><h2>${title}</h2>${aside}</div>`}${children}
  </section>`;
}

/** @param {{ tone: Tone, children: any }} props */
export function Badge({ tone, children }) {
  return html`<span class="badge ${tone}">${children}</span>`;
}

const JOB_TONES = {
  RUNNING: 'busy', CONFIGURING: 'busy', COMPLETING: 'busy', RESIZING: 'busy', SIGNALING: 'busy',
  PENDING: 'wait', SUSPENDED: 'wait', STOPPED: 'wait', REQUEUED: 'wait', REQUEUE_HOLD: 'wait',
  COMPLETED: 'good',
  FAILED: 'bad', TIMEOUT: 'bad', NODE_FAIL: 'bad', BOOT_FAIL: 'bad', DEADLINE: 'bad',
  OUT_OF_MEMORY: 'bad',
};

/** @type {(state: string) => Tone} */
export const jobTone = (state) => JOB_TONES[state] ?? 'idle';

/** @param {{ state: string }} props */
export function JobState({ state }) {
  return html`<${Badge} tone=${jobTone(state)}>${words(state)}<//>`;
}

/** A key figure. Put several in `<div class="stats">`. */
export function Stat({ label, value, detail, children }) {
  return html`<div class="stat">
    <span class="stat-label">${label}</span><strong>${value}</strong>
    ${detail && html`<span class="muted">${detail}</span>`}${children}
  </div>`;
}

/**
 * Shares of a whole.
 * @param {{ parts: Array<{ tone: Tone, value: number }>, total: number, label: string }} props
 */
export function Bar({ parts, total, label }) {
  const width = (value) => ({ width: `${Math.min(100, (100 * value) / total)}%` });
  return html`<span class="bar" role="img" aria-label=${label} title=${label}>
    ${parts
      .filter((part) => part.value > 0)
      .map((part) => html`<span class=${part.tone} style=${width(part.value)} />`)}
  </span>`;
}

/** @param {{ facts: Array<[string, any]> }} props those without a value are left out */
export function Facts({ facts }) {
  return html`<dl class="facts">
    ${facts
      .filter(([, value]) => value || value === 0)
      .map(([name, value]) => html`<div key=${name}><dt>${name}</dt><dd>${value}</dd></div>`)}
  </dl>`;
}

/** @param {{ time?: number, now?: number }} props epoch seconds; with `now`, a relative time */
export function Time({ time, now }) {
  if (!time) return NONE;
  const date = new Date(time * 1000);
  return html`<time datetime=${date.toISOString()} title=${date.toString()}>
    ${now ? relative(time, now) : dateTime(time)}
  </time>`;
}

/** Stands where there is nothing to show, and says why or what to do. */
export function Empty({ title, children }) {
  return html`<div class="empty"><h2>${title}</h2><p>${children}</p></div>`;
}

/** @param {{ tone: Tone, children: any }} props */
export function Notice({ tone, children }) {
  return html`<p class="notice ${tone}" role=${tone === 'bad' ? 'alert' : 'status'}>${children}</p>`;
}

/** @param {{ text: string }} props a command for a shell, which one click selects */
export function Command({ text }) {
  return html`<pre class="command" tabindex="0"><code>${text}</code></pre>`;
}

const REFUSALS = { 401: 'Log in to see this', 403: 'You may not see this', 404: 'Not found' };

/**
 * Draws an answer of `useApi` with its child, a function of the data, or else its waiting or error.
 * @param {{ answer: import('./api.js').Answer<any>, children: (data: any) => any }} props
 */
export function Loaded({ answer: { data, error }, children }) {
  if (data) {
    // The shell already reports a lost connection.
    const outdated = error?.status > 0 && `${error.message} What you see may be out of date.`;
    return html`${outdated && html`<${Notice} tone="wait">${outdated}<//>`}${children(data)}`;
  }
  if (!error) return html`<div class="loading" role="status">Loading…</div>`;
  return html`<div class="card" role="alert">
    <${Empty} title=${REFUSALS[error.status] ?? 'This could not be loaded'}>
      ${error.message} ${error.passing && 'The page keeps trying.'}
    <//>
  </div>`;
}

/**
 * @typedef {object} Column
 * @property {string} title
 * @property {(row: any) => any} cell
 * @property {string} [class] `number` aligns right, `wide` hides on a phone, `grow` takes the rest
 * @property {string} [sort] the column's sort key
 */

/**
 * @param {object} props
 * @param {string} props.label
 * @param {Column[]} props.columns
 * @param {any[]} props.rows
 * @param {(row: any) => string} props.rowKey
 * @param {string} [props.sort] a column's key, after "-" if descending
 * @param {(sort: string) => void} [props.onSort] gets ascending, descending, then ""
 */
export function Table({ label, columns, rows, rowKey, sort, onSort }) {
  const heading = ({ title, sort: key, class: style }) => {
    if (!key || !onSort) return html`<th scope="col" class=${style}>${title}</th>`;
    const order = { [key]: 'ascending', [`-${key}`]: 'descending' }[sort];
    const next = { ascending: `-${key}`, descending: '' }[order] ?? key;
    return html`<th scope="col" class=${style} aria-sort=${order}>
      <button type="button" onClick=${() => onSort(next)}>${title}</button>
    </th>`;
  };
  return html`<div class="table">
    <table aria-label=${label}>
      <thead><tr>${columns.map(heading)}</tr></thead>
      <tbody>
        ${rows.map((row) => html`<tr key=${rowKey(row)}>
          ${columns.map((column) => html`<td class=${column.class}>${column.cell(row)}</td>`)}
        </tr>`)}
      </tbody>
    </table>
  </div>`;
}

/** @param {{ total: number, offset: number, limit: number, onOffset: Function }} props */
export function Pager({ total, offset, limit, onOffset }) {
  if (total <= limit && offset === 0) return null;
  const last = Math.min(total, offset + limit);
  return html`<nav class="pager" aria-label="Pages">
    <span class="muted">${count(Math.min(offset + 1, last))}–${count(last)} of ${count(total)}</span>
    <button disabled=${offset === 0} onClick=${() => onOffset(Math.max(0, offset - limit))}>
      Previous
    </button>
    <button disabled=${last >= total} onClick=${() => onOffset(offset + limit)}>Next</button>
  </nav>`;
}

/**
 * One choice of a few.
 * @param {object} props
 * @param {string} props.label
 * @param {Array<{ value: string, title: string, count?: number }>} props.options
 * @param {string} props.value
 * @param {(value: string) => void} props.onChange
 */
export function Choice({ label, options, value, onChange }) {
  return html`<div class="choice" role="group" aria-label=${label}>
    ${options.map((option) => html`
      <button aria-pressed=${option.value === value} onClick=${() => onChange(option.value)}>
        ${option.title}${option.count >= 0 && html` <span>${count(option.count)}</span>`}
      </button>`)}
  </div>`;
}

const TYPING_PAUSE_MS = 200;

/**
 * A search field that reports when typing pauses. The key "/" moves the focus to it.
 * @param {{ label: string, value?: string, onChange: (text: string) => void }} props
 */
export function Search({ label, value = '', onChange }) {
  const [text, setText] = useState(value);
  const timer = useRef();
  const reported = useRef(value);
  // What was reported comes back as the value, and must not erase what was typed since.
  useEffect(() => {
    if (value !== reported.current) setText((reported.current = value));
  }, [value]);
  // useEffect would clean up only after the next paint, and a late report would reach the next view.
  useLayoutEffect(() => () => clearTimeout(timer.current), []);
  const type = ({ target }) => {
    setText(target.value);
    clearTimeout(timer.current);
    timer.current = setTimeout(() => onChange((reported.current = target.value)), TYPING_PAUSE_MS);
  };
  return html`<input type="search" aria-label=${label} placeholder=${label} aria-keyshortcuts="/"
    maxlength="200" value=${text} onInput=${type} />`;
}
