/** How much of a resource is free: `{ total, allocated, free }` from the API. */
import { Bar, Stat } from '../lib/components.js';
import { count, NONE, percent } from '../lib/format.js';
import { html } from '../lib/ui.js';

/** The bar's empty part is what is free. */
function Use({ of: { total, allocated, free }, format }) {
  const unavailable = Math.max(0, total - allocated - free);
  const label = `${format(allocated)} allocated, ${format(unavailable)} unavailable`;
  const parts = [{ tone: 'busy', value: allocated }, { tone: 'idle', value: unavailable }];
  return html`<${Bar} parts=${parts} total=${total} label=${label} />`;
}

/** As a key figure. Nothing for a resource that does not exist. */
export function FreeStat({ label, of, format = count }) {
  if (!of?.total) return null;
  return html`<${Stat} label=${label} value=${format(of.free)} detail="of ${format(of.total)}">
    <div class="gauge"><${Use} of=${of} format=${format} />${percent(of.allocated, of.total)} used</div>
  <//>`;
}

/** As a table's cell. */
export function Free({ of, format = count }) {
  if (!of?.total) return html`<span class="muted">${NONE}</span>`;
  return html`<div class="free">
    <span>${format(of.free)}<span class="muted wide"> of ${format(of.total)}</span></span>
    <${Use} of=${of} format=${format} />
  </div>`;
}
