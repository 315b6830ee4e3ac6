/** The controller group: who leads, how far the others are, and the last failover. */
import { useApi } from '../lib/api.js';
import { Badge, Card, Facts, Loaded, Notice, Page, Stat } from '../lib/components.js';
import { count, duration, NONE, plural, relative } from '../lib/format.js';
import { html } from '../lib/ui.js';

/** A leader hears from a healthy follower several times within this. */
const SILENT_MS = 3000;

const millis = (value) => (value < 10_000 ? `${count(value)} ms` : duration(value / 1000));
const isSilent = (member) => member.heard_millis > SILENT_MS;

export function Controllers() {
  const answer = useApi('controllers', { every: 2, pause: 2 });
  return html`<${Page} title="Controllers" subtitle=${answer.data && `As controller ${answer.data.answered_by} sees them`} />
    <${Loaded} answer=${answer}>${(group) => html`
      ${!group.quorum && html`<${Notice} tone="bad">
        This controller has no quorum. Running jobs continue, but it cannot accept or start any until a
        majority of the controllers can reach each other.
      <//>`}
      <${Totals} ...${group} />
      <div class="columns">
        ${group.controllers.map((member) => html`<${Member} key=${member.id} member=${member} group=${group} />`)}
      </div>`}
    <//>`;
}

function Totals({ time, quorum, leader, term, committed, last_failover: failover, controllers }) {
  const needed = Math.floor(controllers.length / 2) + 1;
  const inTouch = controllers.filter((member) => member.heard_millis <= SILENT_MS).length;
  const known = quorum && inTouch >= needed;
  const margin = inTouch > needed ? `survives ${plural(inTouch - needed, 'failure')}` : 'survives no failure';
  return html`<div class="stats">
    <${Stat} label="Leader" value=${quorum && leader ? `Controller ${leader}` : 'None'} detail="term ${count(term)}" />
    <${Stat} label="In contact" value=${known ? `${inTouch} of ${controllers.length}` : NONE}
      detail=${known ? margin : `${needed} of ${controllers.length} needed`} />
    <${Stat} label="Last failover" value=${failover ? relative(failover.time, time) : NONE}
      detail=${failover ? `${millis(failover.leaderless_millis)} without a leader` : 'none known'} />
    <${Stat} label="Committed" value=${count(Math.max(0, committed))} detail="log entries" />
  </div>`;
}

function role(member, group) {
  if (!group.quorum) return member.id === group.answered_by ? ['bad', 'No quorum'] : ['idle', 'Unknown'];
  if (member.id === group.leader) return ['good', 'Leader'];
  return isSilent(member) ? ['bad', 'Silent'] : ['busy', 'Follower'];
}

function Member({ member, group }) {
  const [tone, word] = role(member, group);
  const heard = member.id === group.leader ? 'now' : `${millis(member.heard_millis)} ago`;
  return html`<${Card} title="Controller ${member.id}" aside=${html`<${Badge} tone=${tone}>${word}<//>`}>
    <${Facts} facts=${[
      ['Lag', member.lag >= 0 ? `${count(member.lag)} ${member.lag === 1 ? 'entry' : 'entries'}` : NONE],
      ['Last heard', member.heard_millis >= 0 ? heard : NONE],
      ['Peer address', member.address],
      ['slurm.conf', member.conf_difference],
    ]} />
  <//>`;
}
