/** One job, or one array with its tasks. */
import { useApi } from '../lib/api.js';
import { Bar, Card, Facts, JobState, Loaded, Page, Pager, Stat, Time } from '../lib/components.js';
import { count, duration, memory, plural } from '../lib/format.js';
import { exitText, inPhase, JobTable, TasksBar, tasksText, total } from '../lib/jobs.js';
import { href, setQuery } from '../lib/router.js';
import { html } from '../lib/ui.js';
import { JobActions } from './job-actions.js';
import { Explanation } from './job-explanation.js';

const TASK_ROWS = 20;

/** @param {{ params: { id: string }, query: Record<string, string> }} props */
export function Job({ params: { id }, query }) {
  const path = `jobs/${encodeURIComponent(id)}`;
  const answer = useApi(path, { every: 2 });
  const job = answer.data?.job;
  const subtitle = job && html`<${JobState} state=${job.state} /> <bdi id="name">${job.name}</bdi>`;
  return html`
    <${Page} title="${job?.tasks ? 'Array' : 'Job'} ${id}" subtitle=${subtitle}>
      ${job && html`<${JobActions} job=${job} />`}
    <//>
    <${Loaded} answer=${answer}>${({ now, submission }) => html`
      <${Figures} job=${job} now=${now} />
      ${inPhase(job, 'pending') > 0 && html`<${Explanation} key="why ${job.reason}" id=${id} reason=${job.reason} />`}
      ${job.tasks && submission && html`<${Tasks} id=${id} query=${query} />`}
      <div class="columns">
        <${Standing} job=${job} restarts=${submission?.restarts} />
        <${Submission} submission=${submission} />
      </div>`}
    <//>`;
}

function Figures({ job, now }) {
  const each = job.tasks ? ' per task' : '';
  const [, gres, per = each] = job.gres?.match(/^(\S+)( per \w+)$/) ?? [null, job.gres];
  return html`<div class="stats">
    ${job.tasks
      ? html`<${Stat} label="Tasks" value=${count(total(job.tasks))} detail=${tasksText(job.tasks)}>
          <${TasksBar} tasks=${job.tasks} />
        <//>`
      : html`<${Clock} job=${job} now=${now} />`}
    ${job.nodes > 0 && html`<${Stat} label="Nodes${each}" value=${count(job.nodes)} />`}
    ${job.cpus > 0 && html`<${Stat} label="CPUs${each}" value=${count(job.cpus)} />`}
    ${gres && html`<${Stat} label="GRES${per}" value=${gres} />`}
    ${job.memory_mib > 0 && html`<${Stat} label="Memory${each}" value=${memory(job.memory_mib)} />`}
  </div>`;
}

function Clock({ job, now }) {
  const limit = job.time_limit_seconds;
  if (inPhase(job, 'pending')) {
    return html`<${Stat} label="In the queue for" value=${duration(now - job.submit_time)} />`;
  }
  const tone = inPhase(job, 'running') ? 'busy' : 'idle';
  return html`<${Stat} label="Run time" value=${duration(job.elapsed_seconds)}>
    ${limit > 0 && html`<div class="gauge">
      <${Bar} parts=${[{ tone, value: job.elapsed_seconds }]} total=${limit} label="Time limit used" />
      of ${duration(limit)}
    </div>`}
  <//>`;
}

function Tasks({ id, query: { offset, sort = 'id' } }) {
  const answer = useApi('jobs', { query: { array: id, sort, offset, limit: TASK_ROWS } });
  return html`<${Loaded} answer=${answer}>${(page) => page.total > 0 && html`
    <${Card} title="Tasks" flush>
      <${JobTable} label="Tasks" page=${page} sort=${sort}
        onSort=${(next) => setQuery({ sort: next, offset: '' })} />
      <${Pager} total=${page.total} offset=${page.offset} limit=${page.limit}
        onOffset=${(next) => setQuery({ offset: next })} />
    <//>`}
  <//>`;
}

const time = (seconds) => seconds && html`<${Time} time=${seconds} />`;
/** Long paths and lists break after a separator. */
const code = (text) =>
  text && html`<code>${text.match(/[^,/]*[,/]?/g).map((part) => html`${part}<wbr />`)}</code>`;
/** A link to the queue, filtered by one value. */
const others = (name, value) => value && html`<a href=${href([], { [name]: value })}>${value}</a>`;

function Standing({ job, restarts }) {
  const limit = job.time_limit_seconds;
  const [, array] = job.id.match(/^(\d+)_/) ?? [];
  const run = [
    ['Started', time(job.start_time)],
    inPhase(job, 'ended')
      ? ['Ended', time(job.end_time)]
      : ['Ends by', limit && time(job.end_time)],
    ['Result', exitText(job)],
    ['Nodes', code(job.node_list)],
  ];
  return html`<${Card} title="Job"><${Facts} facts=${[
    ['Array', array && html`<a href=${href(['jobs', array])}>${array}</a>`],
    ['User', others('user', job.user)],
    ['Account', others('account', job.account)],
    ['Partition', others('partition', job.partition)],
    ['QOS', job.qos],
    ['Priority', inPhase(job, 'pending') ? count(job.priority) : null],
    ['Reason', job.reason],
    ['Time limit', limit ? duration(limit) : null],
    ['Submitted', time(job.submit_time)],
    ...(job.tasks ? [] : run),
    ['Requeued', restarts ? plural(restarts, 'time') : null],
  ]} /><//>`;
}

function Submission({ submission }) {
  if (!submission) {
    return html`<${Card} title="Submission">
      <p class="muted">This job has left the queue. <code>sacct</code> may know more.</p>
    <//>`;
  }
  return html`<${Card} title="Submission"><${Facts} facts=${[
    ['Command', code(submission.command)],
    ['Directory', code(submission.work_dir)],
    ['Output', code(submission.standard_output)],
    ['Errors', code(submission.standard_error)],
    ['From host', submission.submit_host],
    ['Dependency', code(submission.dependency)],
    ['Reservation', others('reservation', submission.reservation)],
    ['Constraint', code(submission.features)],
    ['Licenses', code(submission.licenses)],
    ['TRES', code(submission.tres)],
    ['Comment', submission.comment],
  ]} /><//>`;
}
