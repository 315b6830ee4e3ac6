/** Who is looking. The token stays in a cookie that scripts cannot read. */
import { apiUrl, refusals, request } from './api.js';
import { streaming } from './live.js';
import { route } from './router.js';
import { Store } from './store.js';

const RETRY_MS = 3000;
const TOKEN_LINK = /^#token=(.+)/;

/**
 * The answer of `/api/v1/session`.
 * @typedef {object} Session
 * @property {boolean} authenticated
 * @property {boolean} may_read
 * @property {string} [user]
 * @property {'user' | 'operator' | 'administrator'} [role]
 * @property {string[]} logins
 * @property {string} [notice]
 */

/** @type {Store<Session | null>} null until the controller has answered */
export const session = new Store(null);

/** Why the link of `baton token --link` did not log in. */
export const linkFailure = new Store('');

let latestQuestion = 0;
let retry;

/** An answer to an older question must not undo a login or a logout. */
function settle(value) {
  latestQuestion++;
  session.set(value);
}

async function check() {
  const question = ++latestQuestion;
  clearTimeout(retry);
  try {
    const answer = await request('GET', apiUrl('session'));
    if (question === latestQuestion) settle(answer);
  } catch {
    if (question === latestQuestion) retry = setTimeout(check, RETRY_MS);
  }
}

/** @param {string} token */
export async function logIn(token) {
  settle(await request('POST', apiUrl('session'), { token }));
  linkFailure.set('');
}

export async function logOut() {
  await request('DELETE', apiUrl('session'));
  await check();
}

/** Logs in with the token in the address, if there is one, and keeps it out of the history. */
async function followTokenLink() {
  const [, token] = location.hash.match(TOKEN_LINK) ?? [];
  if (!token) return;
  location.replace('#/');
  try {
    await logIn(token);
  } catch (error) {
    linkFailure.set(error.message);
    location.replace('#/login');
  }
}

/** Finds out who is looking, and asks again whenever that may have changed. */
export async function startSession() {
  await followTokenLink();
  route.subscribe(followTokenLink);
  refusals.subscribe(check);
  // A stream ends with its token. It also ends while another tab, which may log out, is in front.
  streaming.subscribe((open) => open && check());
  if (!session.value) await check();
}
