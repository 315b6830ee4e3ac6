/** Tells views when the cluster has changed, and whether the controller can be reached. */
import { Store } from './store.js';

/** @type {Store<'connecting' | 'live' | 'lost'>} */
export const connection = new Store('connecting');

/** Counts the signs that answers are out of date. */
export const changes = new Store(0);

/** Makes every view load its data again. */
export function refresh() {
  changes.set(changes.value + 1);
}

document.addEventListener('visibilitychange', refresh);
