/** The labels of a time axis, at round hours or midnights of the browser's zone. */
import { html } from '../lib/ui.js';

const HOUR = 3600;
export const DAY = 24 * HOUR;
const HOURS = new Intl.DateTimeFormat('en', { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
const WEEKDAYS = new Intl.DateTimeFormat('en', { weekday: 'short' });
const DATES = new Intl.DateTimeFormat('en', { month: 'short', day: 'numeric' });
/** A label nearer to an end than this share of the axis would stick out. */
const MARGIN = 0.04;

/**
 * @param {number} start epoch seconds
 * @param {number} end epoch seconds
 * @returns {Array<{ left: string, label: string }>}
 */
export function ticks(start, end) {
  const span = end - start;
  const [hours, format] = span <= 2 * DAY ? [6, HOURS] : span <= 9 * DAY ? [24, WEEKDAYS] : [7 * 24, DATES];
  const found = [];
  const date = new Date(start * 1000);
  for (date.setHours(0, 0, 0, 0); date < end * 1000; date.setHours(date.getHours() + hours)) {
    const share = (date / 1000 - start) / span;
    if (share > MARGIN && share < 1 - MARGIN) found.push({ left: `${100 * share}%`, label: format.format(date) });
  }
  return found;
}

/** @param {{ start: number, end: number, now?: number }} props */
export function TimeAxis({ start, end, now }) {
  return html`<div class="axis" aria-hidden="true">
    ${ticks(start, end).map(({ left, label }) => html`<span style=${{ left }}>${label}</span>`)}
    ${now && html`<span class="now" style=${{ left: `${(100 * (now - start)) / (end - start)}%` }}>now</span>`}
  </div>`;
}
