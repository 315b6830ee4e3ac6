/** Tells views when the cluster has changed, and whether the controller can be reached. */
import { Store } from './store.js';

const RECONNECT_MS = 3000;

/** @type {Store<boolean | null>} whether the last request was answered; null before the first */
export const reachable = new Store(null);

/** Whether `/events` is open. Without it, views still load their data at intervals. */
export const streaming = new Store(false);

/** Counts the signs that answers are out of date. */
export const changes = new Store(0);

/** Makes every view load its data again. */
export function refresh() {
  changes.set(changes.value + 1);
}

/**
 * Listens to `/events` while this tab is visible. A browser opens only six connections to one
 * host, so hidden tabs must not keep theirs.
 * @returns {() => void} stops listening
 */
export function listen() {
  let source, timer;

  function close() {
    clearTimeout(timer);
    source?.close();
    streaming.set(false);
  }

  function open() {
    close();
    if (document.hidden) return;
    source = new EventSource('events?mode=notify');
    source.addEventListener('open', () => streaming.set(true));
    source.addEventListener('changed', refresh);
    source.addEventListener('error', () => {
      // EventSource would give up after a refusal, such as that of a controller that is starting.
      close();
      timer = setTimeout(open, RECONNECT_MS * (0.5 + Math.random()));
      refresh();
    });
  }

  open();
  document.addEventListener('visibilitychange', open);
  return () => {
    document.removeEventListener('visibilitychange', open);
    close();
  };
}

document.addEventListener('visibilitychange', refresh);
