/** The queue: every job that the viewer may see, with each array as one row. */
import { apiUrl, useApi } from '../lib/api.js';
import { Card, Choice, Empty, Loaded, Page, Pager, Search } from '../lib/components.js';
import { count, plural } from '../lib/format.js';
import { JobTable, PHASES, total } from '../lib/jobs.js';
import { setQuery } from '../lib/router.js';
import { session } from '../lib/session.js';
import { html } from '../lib/ui.js';

const ROWS = 50;
const MOST_CSV_ROWS = 10_000;
/** Filters that links from other views set. */
const LINKED = ['user', 'account', 'partition', 'node', 'reservation'];
/** The API refuses other parameters, such as those that a mail program adds to a link. */
const FORWARDED = [...LINKED, 'q', 'mine', 'sort'];
const TABS = { '': 'All', running: 'Running', pending: 'Pending', ended: 'Ended' };

/** A changed filter starts again on the first page. */
const filterBy = (changes) => setQuery({ ...changes, offset: '' });

/** @param {{ query: Record<string, string> }} props */
export function Queue({ query }) {
  const { phase = '', offset } = query;
  const given = Object.fromEntries(FORWARDED.map((name) => [name, query[name]]));
  const filters = { ...given, state: Object.hasOwn(PHASES, phase) && PHASES[phase].join() };
  const answer = useApi('jobs', { query: { ...filters, offset, limit: ROWS }, every: 5 });
  const states = answer.data?.states;
  const tabs = Object.entries(TABS).map(([value, title]) => ({
    value,
    title,
    count: states && total(states, PHASES[value]),
  }));
  const csv = answer.data?.total > MOST_CSV_ROWS ? `CSV, first ${count(MOST_CSV_ROWS)}` : 'CSV';
  return html`
    <${Page} title="Queue">
      <a class="button" href=${apiUrl('jobs', { ...filters, format: 'csv' })} download>${csv}</a>
    <//>
    <div class="toolbar">
      <${Choice} label="Phase" options=${tabs} value=${phase}
        onChange=${(value) => filterBy({ phase: value })} />
      <${Search} label="Id, name or user" value=${query.q}
        onChange=${(q) => filterBy({ q })} />
      ${session.value.authenticated && html`<label class="check">
        <input type="checkbox" checked=${Boolean(query.mine)}
          onChange=${({ target }) => filterBy({ mine: target.checked })} />Only mine
      </label>`}
      ${LINKED.filter((name) => query[name]).map((name) => html`
        <button class="chip" aria-label="Remove the filter ${name} ${query[name]}"
          onClick=${() => filterBy({ [name]: '' })}>
          <span class="muted">${name}</span> ${query[name]} ×
        </button>`)}
    </div>
    <${Loaded} answer=${answer}>${(page) => html`<${Jobs} page=${page} query=${query} />`}<//>`;
}

function Jobs({ page, query }) {
  const turn = (offset) => {
    setQuery({ offset: offset || '' });
    scrollTo(0, 0);
  };
  return html`<${Card} flush>
    <p class="unseen" role="status">${query.q && `${plural(page.total, 'row')} found`}</p>
    ${page.jobs.length
      ? html`<${JobTable} page=${page} sort=${query.sort} onSort=${(sort) => filterBy({ sort })} />`
      : html`<${Nothing} filtered=${Object.keys(query).some((name) => name !== 'sort')} />`}
    <${Pager} total=${page.total} offset=${page.offset} limit=${page.limit} onOffset=${turn} />
  <//>`;
}

function Nothing({ filtered }) {
  return filtered
    ? html`<${Empty} title="No job matches"><a href="#/">Show all jobs</a><//>`
    : html`<${Empty} title="The queue is empty">
        Submit a job with <code>sbatch</code>, and it appears here.
      <//>`;
}
