/** Reservations on a time line. Each row says in words what its bars show. */
import { DAY, ticks, TimeAxis } from '../cluster/axis.js';
import { useApi } from '../lib/api.js';
import { Badge, Card, Choice, Empty, Facts, Loaded, Page, Pager, Time } from '../lib/components.js';
import { duration, plural, relative, words } from '../lib/format.js';
import { setQuery } from '../lib/router.js';
import { html } from '../lib/ui.js';

const PAGE_SIZE = 100;
const RANGES = [
  { value: 'day', title: 'Day', seconds: DAY },
  { value: 'week', title: 'Week', seconds: 7 * DAY },
  { value: 'month', title: 'Month', seconds: 30 * DAY },
];
/** How much of the range the time line looks back. */
const PAST = 0.08;

export function Reservations({ query }) {
  const range = RANGES.find(({ value }) => value === query.range) ?? RANGES[1];
  const answer = useApi('reservations', { query: { offset: query.offset, limit: PAGE_SIZE }, pause: 5 });
  return html`<${Page} title="Reservations" subtitle=${answer.data && plural(answer.data.total, 'reservation')}>
      <${Choice} label="Range" options=${RANGES} value=${range.value} onChange=${(to) => setQuery({ range: to })} />
    <//>
    <${Loaded} answer=${answer}>${({ time, total, offset, reservations }) => {
      if (total === 0) return html`<${Card}><${Empty} title="No reservations">There are none that you may see.<//><//>`;
      const span = { now: time, start: time - PAST * range.seconds, end: time + range.seconds };
      return html`<${Card} flush>
        <div class="timeline-head"><${TimeAxis} ...${span} /></div>
        ${reservations.map((one) => html`<${Row} key=${one.name} reservation=${one} ...${span} />`)}
        <${Pager} total=${total} offset=${offset} limit=${PAGE_SIZE} onOffset=${(to) => setQuery({ offset: to || '' })} />
      <//>
      ${range.value === 'month' && reservations.some((one) => one.repeats.length) && html`
        <p class="muted">Repeats are drawn for the next week only.</p>`}`;
    }}<//>`;
}

function Row({ reservation: one, now, start, end }) {
  const length = one.end_time - one.start_time;
  const begun = one.start_time <= now;
  const maintenance = one.flags.includes('maintenance');
  const share = (time) => (100 * (Math.max(start, Math.min(end, time)) - start)) / (end - start);
  const bars = [one.start_time, ...one.repeats].filter((from) => from < end && from + length > start);
  const when = !begun
    ? `starts ${relative(one.start_time, now)}`
    : `${one.end_time > now ? 'ends' : 'ended'} ${relative(one.end_time, now)}`;
  const what = [maintenance && 'maintenance', one.node_count ? plural(one.node_count, 'node') : one.licenses, when];
  return html`<details class="timeline-row">
    <summary>
      <span class="timeline-name">
        <span class="names">
          <strong class="clip">${one.name}</strong>
          ${begun && one.end_time > now && html`<${Badge} tone="busy">Active<//>`}
        </span>
        <span class="muted">${what.filter(Boolean).join(' · ')}</span>
      </span>
      <span class="track" aria-hidden="true">
        ${ticks(start, end).map(({ left }) => html`<i style=${{ left }} />`)}
        ${bars.map((from) => html`<span class="span ${maintenance ? 'wait hatched' : 'busy'}"
          style=${{ left: `${share(from)}%`, width: `${share(from + length) - share(from)}%` }} />`)}
        ${one.start_time >= end && html`<span class="beyond muted">later →</span>`}
        <i class="now" style=${{ left: `${share(now)}%` }} />
      </span>
    </summary>
    <${Facts} facts=${[
      ['Start', html`<${Time} time=${one.start_time} />`],
      ['End', html`<${Time} time=${one.end_time} /> (${duration(length)})`],
      ['Again', one.repeats.length > 0 && html`<${Time} time=${one.repeats[0]} />`],
      ['Nodes', one.nodes],
      ['Partition', one.partition],
      ['Users', one.users],
      ['Groups', one.groups],
      ['Accounts', one.accounts],
      ['Licences', one.licenses],
      ['Flags', one.flags.map(words).join(', ')],
      ['Comment', one.comment],
    ]} />
  </details>`;
}
