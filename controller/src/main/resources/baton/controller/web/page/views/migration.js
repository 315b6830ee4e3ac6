/** The migration's cockpit. It shows where the cluster stands and the next command, and runs none. */
import { useApi } from '../lib/api.js';
import { Badge, Card, Empty, Facts, Loaded, Notice, Page, Stat, Time } from '../lib/components.js';
import { count, duration, NONE, plural, words } from '../lib/format.js';
import { html } from '../lib/ui.js';

const OWNERS = {
  standby: ['idle', 'Standby'],
  importing: ['wait', 'Takeover'],
  active: ['good', 'On Baton'],
  closing: ['wait', 'Handback'],
  handed_back: ['wait', 'Handback'],
};
const READINESS = { ready: 'good', not_known: 'wait', not_ready: 'bad' };
const PROGRESS = {
  done: ['good', 'Done'],
  passed: ['idle', 'Unconfirmed'],
  running: ['busy', 'Running'],
  next: ['wait', 'Next'],
};

export function Migration() {
  const answer = useApi('migration', { every: 3, pause: 3 });
  return html`<${Page} title="Migration" subtitle="From slurmctld to Baton and back. Run the commands as root." />
    <${Loaded} answer=${answer}>${(status) => html`
      ${!status.quorum && html`<${Notice} tone="bad">
        This controller has no quorum, so the cluster may have moved since.
      <//>`}
      <${Standing} ...${status} />
      <div class="columns">
        ${status.takeover.length > 0 && html`<${Steps} title="Takeover" steps=${status.takeover} over=${status.phase === 'active'} />`}
        <${Steps} title="Handback (rollback)" steps=${status.handback} />
      </div>
      ${status.shadow
        ? html`<${Shadow} report=${status.shadow} now=${status.time} />`
        : html`<${Card}><${Empty} title="No shadow report">
            ${status.shadow_problem} The controller's option <code>--shadow-data</code> names another directory.
          <//><//>`}`}
    <//>`;
}

function Standing({ phase, summary, mover, takeover, handback }) {
  const [tone, word] = OWNERS[phase] ?? ['idle', words(phase)];
  const next = [...takeover, ...handback].find((step) => step.progress === 'next');
  return html`<section class="card standing" aria-label="Where the cluster stands">
    <div class="actions" role="status"><h2>${summary}</h2><${Badge} tone=${tone}>${word}<//></div>
    ${mover && html`<p class="muted">Moved by ${mover}</p>`}
    ${next && html`<p><span class="muted">Next: </span>${next.title}</p><${Commands} commands=${next.commands} />`}
  </section>`;
}

function Commands({ commands }) {
  return commands.length > 0 && html`<pre class="commands">${commands.map((line) => html`<code>${line}</code>`)}</pre>`;
}

/** Once the steps are `over`, only one that needs attention shows its commands. */
function Steps({ title, steps, over }) {
  return html`<${Card} title=${title}><ol class="steps">
    ${steps.map((step) => {
      const [tone, word] = PROGRESS[step.progress] ?? [];
      const current = step.progress === 'next' || step.progress === 'running';
      return html`<li key=${step.title} class=${tone} aria-current=${current ? 'step' : undefined}>
        <div class="actions"><h3>${step.title}</h3>${word && html`<${Badge} tone=${tone}>${word}<//>`}</div>
        <p class="muted">${step.detail}</p>
        ${(over ? current : step.progress !== 'done') && html`<${Commands} commands=${step.commands} />`}
      </li>`;
    })}
  </ol><//>`;
}

function Shadow({ report, now }) {
  const { compared, differences, ignored_settings: settings, problems } = report;
  const unexplained = differences.filter((one) => !('reason' in one));
  const explained = differences.filter((one) => 'reason' in one);
  const unlisted = report.difference_count - differences.length;
  return html`<div class="section-head">
      <h2>The shadow's report</h2>
      <span class="muted">written <${Time} time=${report.report_time} now=${now} /></span>
    </div>
    <p class="notice ${READINESS[report.readiness]}">${report.verdict}</p>
    <div class="stats">
      <${Stat} label="Watched for" value=${duration(compared.observed_seconds)} />
      <${Stat} label="Job starts compared" value=${count(compared.starts)} />
      <${Stat} label="Records compared" value=${count(compared.records)}
        detail="and ${plural(compared.answers, 'answer')} to clients" />
      <${Stat} label="Mean wait with Baton" value=${compared.starts ? duration(compared.baton_wait_seconds) : NONE}
        detail=${compared.starts > 0 && `${duration(compared.slurmctld_wait_seconds)} with slurmctld`} />
    </div>
    ${problems.length > 0 && html`<${Card} title="Saved state that Baton cannot read">
      <div class="stack">${problems.map((problem) => html`<p class="notice bad">${problem}</p>`)}</div>
    <//>`}
    ${settings.length > 0 && html`<${Card} title="Settings that Baton would ignore" flush>
      ${settings.map((one) => html`<div class="finding">
        <div class="actions"><code>${one.place}</code>${one.accepted && html`<${Badge} tone="good">Accepted<//>`}</div>
        <p class="muted">${one.effect}</p>
      </div>`)}
    <//>`}
    <${Differences} title="Unexplained differences" differences=${unexplained} now=${now} />
    <${Differences} title="Explained and accepted differences" differences=${explained} now=${now} />
    ${unlisted > 0 && html`<p class="muted"><code>baton shadow --report</code> lists ${count(unlisted)} more.</p>`}`;
}

function Differences({ title, differences, now }) {
  return differences.length > 0 && html`<${Card} title=${title} flush>
    ${differences.map((one) => html`<details class="finding">
      <summary><code>${one.field}</code> <span class="muted">${one.impact} · ${plural(one.records, 'record')}</span></summary>
      <${Facts} facts=${[
        ['Reason', one.reason],
        ['slurmctld', html`<code>${one.slurmctld}</code>`],
        ['Baton', html`<code>${one.baton}</code>`],
        ['Example', one.command && html`<code>${one.command}</code>`],
        ['Last seen', html`<${Time} time=${one.last_time} now=${now} />`],
      ]} />
    </details>`)}
  <//>`;
}
