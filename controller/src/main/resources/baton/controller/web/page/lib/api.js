/** Requests to `/api/v1`. Addresses are relative, so the page works below a proxy's prefix. */
import { changes, reachable } from './live.js';
import { withQuery } from './router.js';
import { Store } from './store.js';
import { useEffect, useState } from './ui.js';

const TIMEOUT_MS = 15_000;
const RETRY_MS = 3000;
const SHORTEST_PAUSE_MS = 1000;
/** A slow answer means a busy controller, so the pause grows with the time that it took. */
const PAUSE_PER_WAIT = 4;
const UNREACHABLE = 0;
/** Other sites cannot make a browser send the second header, so the controller demands it. */
const WRITE_HEADERS = { 'Content-Type': 'application/json', 'X-Requested-With': 'page' };

/** Counts the answers that asked for a login. */
export const refusals = new Store(0);

/** A refusal with the controller's sentence. The status is 0 if there was no answer. */
export class ApiError extends Error {
  /**
   * @param {number} status
   * @param {string} message
   */
  constructor(status, message) {
    super(message);
    this.status = status;
  }

  /** Whether the same request may succeed in a moment. */
  get passing() {
    return this.status === UNREACHABLE || this.status === 429 || this.status >= 500;
  }
}

/**
 * @param {string} path below `/api/v1/`, with its variables encoded
 * @param {import('./router.js').Query} [query]
 */
export function apiUrl(path, query) {
  return withQuery(`api/v1/${path}`, query);
}

/**
 * @param {'GET' | 'POST' | 'DELETE'} method
 * @param {string} url from {@link apiUrl}
 * @param {object} [body]
 * @param {object} [options]
 * @param {number} [options.timeoutMs] for a slow answer, whose absence does not mean an outage
 * @param {AbortSignal} [options.signal] gives the request up
 * @returns {Promise<any>} the answer's JSON, or null if it has none
 * @throws {ApiError}
 */
export async function request(method, url, body, { timeoutMs, signal } = {}) {
  const ending = new AbortController();
  const end = () => ending.abort();
  const timer = setTimeout(end, timeoutMs ?? TIMEOUT_MS);
  signal?.addEventListener('abort', end);
  let response, text;
  try {
    response = await fetch(url, {
      method,
      headers: method === 'GET' ? {} : WRITE_HEADERS,
      body: body && JSON.stringify(body),
      signal: ending.signal,
    });
    text = await response.text();
  } catch {
    if (signal?.aborted || (timeoutMs && ending.signal.aborted)) {
      throw new ApiError(UNREACHABLE, 'The answer takes too long.');
    }
    reachable.set(false);
    throw new ApiError(UNREACHABLE, 'The controller does not answer.');
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', end);
  }
  reachable.set(true);
  const isJson = text && response.headers.get('Content-Type')?.startsWith('application/json');
  const json = isJson ? JSON.parse(text) : null;
  if (response.ok) return json;
  const fallback = `The controller answered with status ${response.status}.`;
  throw new ApiError(response.status, json?.error ?? fallback);
}

/**
 * @template T
 * @typedef {object} Answer
 * @property {T} [data] the latest data. It stays through a passing error and a change of query
 * @property {ApiError} [error]
 * @property {boolean} loading whether the first answer for this address is still missing
 */

/**
 * Loads an endpoint, and loads it again when the cluster changes. A hidden tab loads nothing.
 * @param {string | null} path below `/api/v1/`; null loads nothing
 * @param {object} [options]
 * @param {import('./router.js').Query} [options.query]
 * @param {number} [options.every] the most seconds between loads, for changes without an event
 * @param {number} [options.pause] the fewest seconds between loads, for costly answers
 * @param {number} [options.timeoutMs] for answers that may take longer than usual
 * @returns {Answer<any>}
 */
export function useApi(path, { query, every = 10, pause = 0, timeoutMs } = {}) {
  const url = path && apiUrl(path, query);
  const [last, setLast] = useState({});
  useEffect(() => {
    if (!url) return undefined;
    const pauseMs = Math.max(SHORTEST_PAUSE_MS, pause * 1000);
    return follow(url, { everyMs: every * 1000, pauseMs, timeoutMs }, (data, error) =>
      setLast((old) => {
        const kept = error?.passing && old.path === path ? old.data : undefined;
        return { path, url, error, data: data ?? kept };
      }),
    );
  }, [url]);
  const { data, error } = last.path === path ? last : {};
  return { data, error, loading: Boolean(url) && last.url !== url };
}

/** Keeps loading an address, one request at a time, until the returned function is called. */
function follow(url, { everyMs, pauseMs, timeoutMs }, deliver) {
  // A browser has six connections to a host, so a view that is left must give up its request.
  const stop = new AbortController();
  let timer;
  let busy = false;
  let outdated = false;
  let earliest = 0;

  function schedule(delayMs) {
    clearTimeout(timer);
    const wait = Math.max(delayMs, earliest - performance.now());
    timer = setTimeout(() => document.hidden || load(), wait);
  }

  async function load() {
    const began = performance.now();
    let data, error;
    busy = true;
    outdated = false;
    try {
      data = await request('GET', url, undefined, { timeoutMs, signal: stop.signal });
    } catch (failure) {
      error = failure instanceof ApiError ? failure : new ApiError(500, 'The answer is not JSON.');
    }
    busy = false;
    if (stop.signal.aborted) return;
    if (error?.status === 401) refusals.set(refusals.value + 1);
    deliver(data, error);
    const tookMs = performance.now() - began;
    earliest = began + Math.max(pauseMs, Math.min(everyMs, tookMs * PAUSE_PER_WAIT));
    schedule(error?.passing ? RETRY_MS : outdated || data?.stale ? 0 : everyMs);
  }

  const unsubscribe = changes.subscribe(() => {
    outdated = true;
    if (!busy) schedule(0);
  });
  load();
  return () => {
    stop.abort();
    clearTimeout(timer);
    unsubscribe();
  };
}
