/** Why a job waits: the answer of `baton explain`. The controller writes the sentences. */
import { useApi } from '../lib/api.js';
import { Badge, Bar, Card, Command, Loaded, Time } from '../lib/components.js';
import { count, memory, plural, relative, words } from '../lib/format.js';
import { jobLink } from '../lib/jobs.js';
import { html } from '../lib/ui.js';

const OUTLOOKS = {
  YES: ['good', 'Waiting helps'],
  AS_USAGE_DECAYS: ['wait', 'Helps as usage decays'],
  WHEN_OTHERS_ACT: ['wait', 'Others must act'],
  NEVER: ['bad', 'Waiting does not help'],
};

/** @param {{ id: string, reason?: string }} props with the reason that squeue shows */
export function Explanation({ id, reason }) {
  // An explanation runs the scheduler, so it is not loaded for every change in the cluster.
  const timing = { pause: 10, every: 120, timeoutMs: 60_000 };
  const path = `jobs/${encodeURIComponent(id)}/explanation`;
  // On a large cluster the forecast takes much longer than the conditions, so it comes second.
  const why = useApi(path, { ...timing, query: { forecast: 'false' } });
  const when = useApi(why.data ? path : null, timing);
  if (!why.data) return html`<${Awaited} title="Why it waits" known=${reason} error=${why.error} />`;
  return html`<${Loaded} answer=${why}>${(explanation) => html`
    <div class="columns explanation">
      <${Conditions} ...${latest(explanation, when.data)} />
      ${when.data
        ? html`<${Prospects} ...${when.data} />`
        : html`<${Awaited} title="When it starts" error=${when.error} />`}
    </div>`}
  <//>`;
}

/** The forecast can overrule the conditions. One that was made for another reason is outdated. */
function latest(plain, foreseen) {
  const overrules = foreseen?.reason === plain.reason && foreseen?.state === plain.state
    && foreseen?.waiting_helps !== plain.waiting_helps;
  return overrules ? foreseen : plain;
}

/** Stands in for a card until its answer is there, with what is known without it. */
function Awaited({ title, known, error }) {
  return html`<${Card} title=${title}>
    ${known && html`<p class="lead">${known}</p>`}
    ${error
      ? html`<p class="muted" role="alert">
          ${error.message} ${error.passing && 'The page keeps trying.'}
        </p>`
      : html`<p class="loading inline" role="status">Asking the scheduler…</p>`}
  <//>`;
}

function Outlook({ value }) {
  const [tone, text] = OUTLOOKS[value] ?? ['idle', words(value)];
  return html`<${Badge} tone=${tone}>${text}<//>`;
}

function Conditions({ summary, waiting_helps: outlook, conditions = [] }) {
  return html`<${Card} title="Why it waits" aside=${outlook && html`<${Outlook} value=${outlook} />`}>
    <p class="lead">${summary}</p>
    <ul class="entries">
      ${conditions.map((condition) => html`<${Condition} ...${condition} overall=${outlook}
        summary=${summary} />`)}
    </ul>
  <//>`;
}

function Condition({ reason, text, remedy, waiting_helps: outlook, overall, summary, limit, ...more }) {
  const repeated = summary.toLowerCase().includes(text.toLowerCase());
  const scope = [more.partition && `in ${more.partition}`, more.component].filter(Boolean);
  return html`<li>
    <div class="actions">
      <h3>${reason}</h3>
      <span class="muted">${scope.join(', ')}</span>
      ${outlook && outlook !== overall && html`<${Outlook} value=${outlook} />`}
    </div>
    ${!repeated && html`<p>${text}</p>`}
    ${limit?.used >= 0 && html`<${Limit} ...${limit} />`}
    ${more.details?.length > 0 && html`<ul class="muted">
      ${more.details.map((line) => html`<li>${line}</li>`)}
    </ul>`}
    ${remedy && html`<p class="muted">${remedy}</p>`}
  </li>`;
}

function Limit({ name, resource, limit, used, needed }) {
  const amount = resource === 'mem' ? memory : count;
  const label =
    `${name} ${resource}: ${amount(used)} of ${amount(limit)} in use, ${amount(needed)} needed`;
  const parts = [{ tone: 'busy', value: used }, { tone: 'wait', value: needed }];
  return html`<${Bar} parts=${parts} total=${Math.max(limit, used + needed)} label=${label} />
    <p class="muted" aria-hidden="true">${label}</p>`;
}

function Prospects({ forecast, queue = [], suggestions = [], time }) {
  if (!forecast && !queue.length && !suggestions.length) return null;
  return html`<${Card} title="When it starts">
    <p class="lead">
      ${forecast?.start
        ? html`<strong>${startsIn(forecast.start, time)}</strong> · <${Time} time=${forecast.start} />`
        : 'No start can be foreseen.'}
    </p>
    <p class="muted">${forecast?.text}</p>
    <ul class="entries">
      ${queue.map((place) => html`<${Place} ...${place} />`)}
      ${suggestions.map(({ text, command, start }) => html`<li>
        <h3>${start ? `To start ${startsIn(start, time)}` : 'To make it start'}</h3>
        <p>${text}</p>
        ${command && html`<${Command} text=${command} />`}
      </li>`)}
    </ul>
  <//>`;
}

const startsIn = (start, now) => (start <= now ? 'at once' : relative(start, now));

function Place({ partition, position, length, ahead = [] }) {
  return html`<li>
    <h3>Place ${count(position)} of ${count(length)} in ${partition}</h3>
    ${ahead.length > 0 && html`<ul class="muted" aria-label="Jobs ahead">
      ${ahead.map(({ job, user, nodes, cpus }) => html`<li>
        ${jobLink(job)} of ${user}: ${plural(nodes, 'node')}, ${plural(cpus, 'CPU')}
      </li>`)}
    </ul>`}
  </li>`;
}
