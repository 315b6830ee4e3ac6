/** Cancel, hold and release, each after a question. The controller decides who may. */
import { apiUrl, request } from '../lib/api.js';
import { Notice } from '../lib/components.js';
import { inPhase, tasksText } from '../lib/jobs.js';
import { refresh } from '../lib/live.js';
import { session } from '../lib/session.js';
import { useStore } from '../lib/store.js';
import { html, useEffect, useRef, useState } from '../lib/ui.js';

const MOST_REFUSALS = 5;

/** Slurm holds a job by setting its priority to 0. An array may have tasks of both kinds. */
const ACTIONS = [
  {
    name: 'hold',
    verb: 'Hold',
    effect: 'What has not started waits until it is released.',
    fits: (job) => inPhase(job, 'pending') && (job.tasks || job.priority > 0),
  },
  {
    name: 'release',
    verb: 'Release',
    effect: 'It competes for nodes again. If a restore or takeover held it, it may have run '
      + 'already: see its explanation first.',
    fits: (job) => inPhase(job, 'pending') && (job.tasks || job.priority === 0),
  },
  {
    name: 'cancel',
    verb: 'Cancel',
    tone: 'bad',
    effect: 'Its processes are killed, and it leaves the queue. This cannot be undone.',
    fits: (job) => inPhase(job, 'pending') || inPhase(job, 'running'),
  },
];

const noun = (job) => (job.tasks ? 'array' : 'job');

/** As with scancel, the first component of a heterogeneous job takes the others with it. */
const subject = (action, job) =>
  action.name === 'cancel' && job.id.endsWith('+0')
    ? `all components of job ${job.id.replace('+0', '')}`
    : `${noun(job)} ${job.id}`;

/** @param {{ job: import('../lib/jobs.js').JobRow }} props */
export function JobActions({ job }) {
  const viewer = useStore(session);
  // The question stays about the job as it was shown, even if the job changes meanwhile.
  const [asked, setAsked] = useState(null);
  const fitting = viewer.authenticated ? ACTIONS.filter((action) => action.fits(job)) : [];
  return html`
    ${fitting.map((action) => html`
      <button key=${action.name} class=${action.tone} onClick=${() => setAsked({ action, job })}>
        ${action.verb}…
      </button>`)}
    ${asked && html`<${Question} key="question" ...${asked} onClose=${() => setAsked(null)} />`}`;
}

function Question({ action, job, onClose }) {
  const dialog = useRef();
  const [sent, setSent] = useState(false);
  const [problems, setProblems] = useState([]);
  useEffect(() => dialog.current.showModal(), []);
  const act = async () => {
    setSent(true);
    const found = await send(action, job);
    refresh();
    if (found.length) setProblems(found);
    else dialog.current?.close();
  };
  // The harmless button comes first, so it has the focus: Enter and Escape both change nothing.
  return html`<dialog ref=${dialog} onClose=${onClose} aria-labelledby="question"
      aria-describedby="effect">
    <div class="stack">
      <h2 id="question">${action.verb} ${subject(action, job)}?</h2>
      <p>
        <bdi class="job-name">${job.name}</bdi>${' of '}${job.user}
        ${job.tasks && `: ${tasksText(job.tasks)}`}
      </p>
      <p id="effect" class="muted">${action.effect}</p>
      ${problems.map((problem) => html`<${Notice} tone="bad">${problem}<//>`)}
      <div class="actions">
        <button onClick=${() => dialog.current.close()}>${sent ? 'Close' : 'Go back'}</button>
        <button class="primary ${action.tone ?? ''}" disabled=${sent} onClick=${act}>
          ${action.verb} ${noun(job)}
        </button>
      </div>
    </div>
  </dialog>`;
}

/** @returns {Promise<string[]>} what went wrong */
async function send(action, job) {
  try {
    const url = apiUrl(`jobs/${encodeURIComponent(job.id)}/${action.name}`);
    const { refused = [] } = await request('POST', url);
    const lines = refused.slice(0, MOST_REFUSALS).map((one) => `${one.job}: ${one.error}`);
    const more = refused.length - lines.length;
    return more ? [...lines, `${more} more were refused.`] : lines;
  } catch (error) {
    const unknown = error.status === 0 ? ' Check the job: the action may have taken effect.' : '';
    return [error.message + unknown];
  }
}
