/** Tables of jobs, for every view that lists some. */
import { Bar, JobState, jobTone, Table, Time } from './components.js';
import { count, duration, NONE, plural, relative, words } from './format.js';
import { href } from './router.js';
import { html } from './ui.js';

/** @typedef {Record<string, any>} JobRow a row of `GET /api/v1/jobs` */

/** The states of each phase, in the order of a job's life. */
export const PHASES = {
  running: ['RUNNING', 'CONFIGURING', 'COMPLETING', 'RESIZING', 'SIGNALING', 'SUSPENDED', 'STOPPED'],
  pending: ['PENDING', 'REQUEUED', 'REQUEUE_HOLD', 'SPECIAL_EXIT', 'RESV_DEL_HOLD', 'EXPEDITING'],
  ended: [
    'COMPLETED', 'FAILED', 'TIMEOUT', 'OUT_OF_MEMORY', 'NODE_FAIL', 'BOOT_FAIL', 'DEADLINE',
    'PREEMPTED', 'CANCELLED', 'REVOKED',
  ],
};
const STATES = Object.values(PHASES).flat();

/**
 * How many of the counted jobs are in one of the states.
 * @param {Record<string, number>} counts by state
 * @param {string[]} [states]
 */
export const total = (counts, states = Object.keys(counts)) =>
  states.reduce((sum, state) => sum + (counts[state] ?? 0), 0);

/**
 * How many jobs of a row are in a phase.
 * @param {JobRow} job
 * @param {keyof PHASES} phase
 */
export const inPhase = (job, phase) => total(job.tasks ?? { [job.state]: 1 }, PHASES[phase]);

/** @type {(tasks: Record<string, number>) => Array<[string, number]>} */
const ordered = (tasks) =>
  Object.entries(tasks).sort(([a], [b]) => STATES.indexOf(a) - STATES.indexOf(b));

/** @param {Record<string, number>} tasks becomes "2 running, 8 pending" */
export const tasksText = (tasks) =>
  ordered(tasks).map(([state, n]) => `${count(n)} ${words(state).toLowerCase()}`).join(', ');

/** @param {{ tasks: Record<string, number> }} props */
export function TasksBar({ tasks }) {
  const parts = ordered(tasks).map(([state, value]) => ({ tone: jobTone(state), value }));
  return html`<${Bar} parts=${parts} total=${total(tasks)} label=${tasksText(tasks)} />`;
}

/** @param {JobRow} job "exit code 1", "signal 9", or nothing for a success */
export function exitText(job) {
  if (job.signal) return `signal ${job.signal}`;
  return job.exit_code ? `exit code ${job.exit_code}` : '';
}

/** The one thing to know beside the state: why it waits, where it runs, or how it ended. */
function remark(job, now) {
  if (job.tasks) return tasksText(job.tasks);
  if (inPhase(job, 'running')) return job.node_list;
  const parts = inPhase(job, 'pending')
    ? [job.reason, job.expected_start > now && `starts ${relative(job.expected_start, now)}`]
    : [exitText(job), job.end_time && `ended ${relative(job.end_time, now)}`];
  return parts.filter(Boolean).join(' · ');
}

function Elapsed({ job }) {
  const limit = job.time_limit_seconds;
  const used = job.start_time ? duration(job.elapsed_seconds) : NONE;
  return html`${used}${limit > 0 && html`<span class="muted"> / ${duration(limit)}</span>`}`;
}

/** @param {string} id the list in `7_[4-9]` changes as tasks start and end, but `7` stays */
const withoutTaskList = (id) => id.replace(/_\[.*/, '');

/** @param {string} id several tasks, such as `7_[4-9]`, share the array's page */
export const jobLink = (id) => html`<a href=${href(['jobs', withoutTaskList(id)])}>${id}</a>`;

/** @type {(now: number) => import('./components.js').Column[]} */
const columns = (now) => [
  { title: 'Job', sort: 'id', cell: (job) => html`<span class="clip">${jobLink(job.id)}</span>` },
  {
    title: 'Name',
    sort: 'name',
    class: 'grow',
    cell: (job) => html`<bdi class="job-name" title=${job.name}>${job.name}</bdi>
      ${job.tasks && html` <span class="tag wide">${plural(total(job.tasks), 'task')}</span>`}
      <span class="narrow muted">${job.user} · ${remark(job, now)}</span>`,
  },
  {
    title: 'User',
    sort: 'user',
    class: 'wide',
    cell: (job) => html`${job.user}${job.own && html` <span class="tag own">you</span>`}`,
  },
  {
    title: 'Partition',
    sort: 'partition',
    class: 'wide',
    cell: (job) => html`<span class="clip">${job.partition}</span>`,
  },
  { title: 'State', sort: 'state', cell: (job) => html`<${JobState} state=${job.state} />` },
  {
    title: 'Details',
    class: 'wide',
    cell: (job) => html`<span class="remark muted" title=${remark(job, now)}>
      ${remark(job, now)}${job.tasks && html`<${TasksBar} tasks=${job.tasks} />`}
    </span>`,
  },
  { title: 'Nodes', sort: 'nodes', class: 'number wide', cell: (job) => count(job.nodes) },
  { title: 'CPUs', class: 'number wide', cell: (job) => count(job.cpus) },
  { title: 'GRES', class: 'widest', cell: (job) => html`<span class="clip">${job.gres}</span>` },
  {
    title: 'Time / limit',
    sort: 'elapsed_seconds',
    class: 'number wide',
    cell: (job) => html`<${Elapsed} job=${job} />`,
  },
  {
    title: 'Submitted',
    sort: 'submit_time',
    class: 'number widest',
    cell: (job) => html`<span class="muted"><${Time} time=${job.submit_time} now=${now} /></span>`,
  },
];

/**
 * @param {object} props
 * @param {{ now: number, jobs: JobRow[] }} props.page an answer of `GET /api/v1/jobs`
 * @param {string} [props.label]
 * @param {string} [props.sort]
 * @param {(sort: string) => void} [props.onSort]
 */
export function JobTable({ page, label = 'Jobs', sort, onSort }) {
  const useful = (column) => column.title !== 'GRES' || page.jobs.some((job) => job.gres);
  return html`<${Table} label=${label} columns=${columns(page.now).filter(useful)}
    rows=${page.jobs} rowKey=${(job) => withoutTaskList(job.id)} sort=${sort} onSort=${onSort} />`;
}
