/** The shell: navigation, the state of the connection, and the current view. */
import { Badge, Card, Empty, Notice, Page } from './lib/components.js';
import { listen, reachable, streaming } from './lib/live.js';
import { href, match, route } from './lib/router.js';
import { logOut, session, startSession } from './lib/session.js';
import { useStore } from './lib/store.js';
import { html, render, useEffect, useErrorBoundary, useRef, useState } from './lib/ui.js';
import { VIEWS } from './views/index.js';
import { Login } from './views/login.js';

const LOGIN = '/login';

function App() {
  const { path, query } = useStore(route);
  const viewer = useStore(session);
  const lost = useStore(reachable) === false;
  const view = VIEWS.find((candidate) => match(candidate.path, path));
  const main = useRef();
  useFocusOnArrival(main, path);
  useEffect(() => (viewer?.may_read ? listen() : undefined), [viewer?.may_read, viewer?.user]);
  return html`
    <button class="skip" onClick=${() => main.current.focus()}>Skip to content</button>
    <header class="top">
      <a class="brand" href="#/"><img src="page/icon.svg" alt="" width="22" height="22" />Baton</a>
      ${viewer?.may_read && html`<${Navigation} current=${view?.under ?? view?.path} viewer=${viewer} />`}
      <div class="actions">
        ${viewer?.may_read && html`<${Connection} lost=${lost} />`}
        ${viewer && html`<${Account} viewer=${viewer} path=${path} />`}
      </div>
    </header>
    <main ref=${main} tabindex="-1">
      ${lost && html`<${Notice} tone="bad">
        The controller does not answer, so what you see may be out of date. Reconnecting…
      <//>`}
      ${viewer
        ? html`<${Content} key="${viewer.user} ${path}" ...${{ view, viewer, path, query }} />`
        : html`<div class="loading" role="status">Waiting for the controller…</div>`}
    </main>`;
}

/** As after loading a page, reading starts at the top of a new view. */
function useFocusOnArrival(main, path) {
  const shown = useRef(path);
  useEffect(() => {
    if (shown.current === path) return;
    shown.current = path;
    scrollTo(0, 0);
    main.current.focus({ preventScroll: true });
  }, [path]);
}

function Connection({ lost }) {
  const live = useStore(streaming);
  const [tone, word] = lost ? ['bad', 'Offline'] : live ? ['good', 'Live'] : ['idle', 'Polling'];
  return html`<span id="connection" role="status"><${Badge} tone=${tone}>${word}<//></span>`;
}

function Account({ viewer, path }) {
  const [failure, setFailure] = useState('');
  if (viewer.authenticated) {
    const leave = () => logOut().then(() => setFailure(''), (error) => setFailure(error.message));
    return html`<span id="viewer" title=${viewer.role}>${viewer.user}</span>
      <button onClick=${leave}>Log out</button>
      ${failure && html`<${Notice} tone="bad">You are still logged in. ${failure}<//>`}`;
  }
  const address = href(['login'], { next: location.hash.slice(1) });
  return viewer.may_read && path !== LOGIN && html`<a class="button" href=${address}>Log in</a>`;
}

function Navigation({ current, viewer }) {
  const nav = useRef();
  // On a phone the entries may not all fit.
  useEffect(() => {
    const observer = new ResizeObserver(([{ target }]) => {
      target.scrollLeft = target.querySelector('[aria-current]')?.offsetLeft - target.clientWidth / 2;
    });
    observer.observe(nav.current);
    return () => observer.disconnect();
  }, [current]);
  const offered = (view) => view.title && !(view.forOperators && viewer.role === 'user');
  return html`<nav ref=${nav} aria-label="Views">
    ${VIEWS.filter(offered).map(({ path, title }) => html`
      <a href="#${path}" aria-current=${path === current ? 'page' : undefined}>${title}</a>`)}
  </nav>`;
}

/** A bug in one view leaves the navigation working. */
function Content({ view, viewer, path, query }) {
  const [bug] = useErrorBoundary((error) => console.error(error));
  const loggedIn = path === LOGIN && viewer.authenticated;
  useEffect(() => {
    if (loggedIn) location.replace(`#${query.next?.startsWith('/') ? query.next : '/'}`);
  }, [loggedIn]);
  if (loggedIn || path.startsWith('token=')) return null;
  if (path === LOGIN || !viewer.may_read) return html`<${Login} viewer=${viewer} />`;
  if (bug) {
    return html`<${Page} title="Error" />
      <${Card}><${Empty} title="This view failed">Reload the page. The cause: ${bug.message}<//><//>`;
  }
  if (!view) {
    return html`<${Page} title="Not found" />
      <${Card}><${Empty} title="There is no such view"><a href="#/">Go to the queue</a><//><//>`;
  }
  return html`<${view.component} params=${match(view.path, path)} query=${query} />`;
}

/** "/" goes to the search field; "j" and "k" go to the next and the previous row of a table. */
function onKey(event) {
  const typing = event.target.closest('input, select, textarea, dialog');
  if (typing || event.ctrlKey || event.metaKey || event.altKey) return;
  const step = { j: 1, k: -1 }[event.key];
  let target;
  if (event.key === '/') {
    target = document.querySelector('input[type=search]');
  } else if (step) {
    const rows = [...document.querySelectorAll('tbody tr:has(a)')];
    target = rows[rows.indexOf(event.target.closest('tr')) + step]?.querySelector('a');
  }
  if (target) {
    event.preventDefault();
    target.focus();
  }
}

addEventListener('keydown', onKey);
startSession();
render(html`<${App} />`, document.getElementById('app'));
