/** The login form. It replaces every view for a visitor who may not read. */
import { apiUrl } from '../lib/api.js';
import { Card, Command, Notice, Page } from '../lib/components.js';
import { linkFailure, logIn } from '../lib/session.js';
import { useStore } from '../lib/store.js';
import { html, useState } from '../lib/ui.js';

/** @param {{ viewer: import('../lib/session.js').Session }} props */
export function Login({ viewer: { logins, notice } }) {
  const [failure, setFailure] = useState('');
  const problem = useStore(linkFailure);
  const submit = async (event) => {
    event.preventDefault();
    setFailure('');
    // `scontrol token` prints an assignment.
    const token = event.target.elements.token.value.trim().replace(/^SLURM_JWT=/, '');
    await logIn(token).catch((error) => setFailure(error.message));
  };
  return html`<div class="login stack">
    <${Page} title="Log in" subtitle="You see and change what Slurm's commands allow you to." />
    ${(failure || problem) && html`<${Notice} tone="bad">${failure || problem}<//>`}
    ${notice && html`<${Notice} tone="wait">${notice}<//>`}
    ${logins.includes('oidc') && html`
      <a class="button" href=${apiUrl('session/oidc')}>Log in with single sign-on</a>`}
    ${logins.length > 0 && html`<${Card}>
      <form class="stack" onSubmit=${submit}>
        <p>Run this on a login node, and paste the token that it prints.</p>
        <${Command} text="baton token" />
        <label class="field">
          Token <input name="token" type="password" autocomplete="off" required />
        </label>
        <button class="primary">Log in</button>
        ${logins.includes('jwt') && html`
          <p class="muted">A token from <code>scontrol token</code> works too.</p>`}
      </form>
    <//>`}
  </div>`;
}
