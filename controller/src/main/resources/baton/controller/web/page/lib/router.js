/** Addresses such as `#/jobs/7?page=2`. Filters live there too, so every view can be linked. */
import { Store } from './store.js';

/**
 * @typedef {Record<string, string | number | boolean | null | undefined>} Query
 * @typedef {{ path: string, query: Record<string, string> }} Route
 */

/** @returns {Route} */
function current() {
  const [path, ...query] = location.hash.slice(1).split('?');
  return { path: path || '/', query: Object.fromEntries(new URLSearchParams(query.join('?'))) };
}

export const route = new Store(current());
addEventListener('hashchange', () => route.set(current()));

/**
 * Appends a query to a path, without its empty values.
 * @param {string} path
 * @param {Query} [query]
 */
export function withQuery(path, query = {}) {
  const given = Object.entries(query).filter(([, value]) => value || value === 0);
  return given.length ? `${path}?${new URLSearchParams(given)}` : path;
}

/**
 * The address of a view: `href(['jobs', id])`, or `href([], { user })` for the queue.
 * @param {Array<string | number>} segments
 * @param {Query} [query]
 */
export function href(segments, query) {
  return withQuery(`#/${segments.map(encodeURIComponent).join('/')}`, query);
}

/**
 * Changes parameters of the current view, without a new entry in the browser's history.
 * @param {Query} changes
 */
export function setQuery(changes) {
  const { path, query } = route.value;
  history.replaceState(null, '', withQuery(`#${path}`, { ...query, ...changes }));
  route.set(current());
}

/**
 * @param {string} pattern such as `/jobs/:id`
 * @param {string} path
 * @returns {Record<string, string> | null} the variables, or null if the path does not match
 */
export function match(pattern, path) {
  const expected = pattern.split('/');
  const actual = path.split('/');
  if (expected.length !== actual.length) return null;
  const params = {};
  for (const [i, part] of expected.entries()) {
    if (part.startsWith(':') && actual[i]) params[part.slice(1)] = decode(actual[i]);
    else if (part !== actual[i]) return null;
  }
  return params;
}

/** A mistyped address is shown as it is. */
function decode(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}
