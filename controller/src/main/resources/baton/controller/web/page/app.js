/** The shell: navigation, the state of the connection, and the current view. */
import { Badge, Card, Empty, Notice, Page } from './lib/components.js';
import { connection } from './lib/live.js';
import { match, route } from './lib/router.js';
import { useStore } from './lib/store.js';
import { html, render, useEffect, useErrorBoundary, useRef } from './lib/ui.js';
import { VIEWS } from './views/index.js';

const CONNECTION = {
  connecting: ['idle', 'Connecting'],
  live: ['good', 'Live'],
  lost: ['bad', 'Offline'],
};

function App() {
  const { path, query } = useStore(route);
  const status = useStore(connection);
  const [tone, word] = CONNECTION[status];
  const view = VIEWS.find((candidate) => match(candidate.path, path));
  const main = useRef();
  const shown = useRef(path);
  useEffect(() => {
    // As after loading a page, reading starts at the top of the new view.
    if (shown.current === path) return;
    shown.current = path;
    scrollTo(0, 0);
    if (!main.current.contains(document.activeElement)) main.current.focus({ preventScroll: true });
  }, [path]);
  return html`
    <button class="skip" onClick=${() => main.current.focus()}>Skip to content</button>
    <header class="top">
      <a class="brand" href="#/"><img src="page/icon.svg" alt="" width="22" height="22" />Baton</a>
      <${Navigation} current=${view?.under ?? view?.path} />
      <div class="actions">
        <span id="connection" role="status"><${Badge} tone=${tone}>${word}<//></span>
      </div>
    </header>
    <main ref=${main} tabindex="-1">
      ${status === 'lost' && html`<${Notice} tone="bad">
        The controller does not answer, so what you see may be out of date. Reconnecting…
      <//>`}
      <${Content} key=${path} view=${view} path=${path} query=${query} />
    </main>`;
}

function Navigation({ current }) {
  return html`<nav aria-label="Views">
    ${VIEWS.filter((view) => view.title).map(({ path, title }) => html`
      <a href="#${path}" aria-current=${path === current ? 'page' : undefined}>${title}</a>`)}
  </nav>`;
}

/** A bug in one view leaves the navigation working. */
function Content({ view, path, query }) {
  const [bug] = useErrorBoundary((error) => console.error(error));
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
render(html`<${App} />`, document.getElementById('app'));
