// What both pages draw with. In your app, this is React, Vue or whatever you use.

const SETTLED = 'That was already settled, perhaps in another tab.';
const LOG_IN = 'Log in to start chatting.';
const EXPLANATIONS = {
  401: LOG_IN,
  409: SETTLED,
  429: "That's a lot of messages. Please try again in a minute.",
  'already-answered': SETTLED,
  'agent-gone': 'That answer was interrupted. Please ask again.',
  timeout: "The agent hasn't answered yet. Please try again.",
  unauthorized: LOG_IN,
  misconfigured: "We can't connect right now. Please reload the page later.",
};

export const find = (selector) => document.querySelector(selector);
export const dollars = (cents) => `$${(cents / 100).toFixed(2)}`;

// DEMO ONLY: highlights the current user's login button.
document.body.dataset.user = /\buser=(\w+)/.exec(document.cookie)?.[1];

const drawnItems = new WeakMap();

/**
 * Draws items of the form `{ key, kind, text, detail, status, actions }`. One that's unchanged, or
 * whose text has only grown, keeps its element. Replacing it would lose a click or a selection.
 */
export function drawList(list, items) {
  const wanted = new Map(items.map((item) => [item.key, item]));
  for (const element of [...list.children]) {
    const drawn = drawnItems.get(element);
    const item = wanted.get(drawn.key);
    if (item && continues(item, drawn)) appendText(element, item);
    else element.remove();
  }
  let next = list.firstElementChild;
  for (const item of items) {
    if (drawnItems.get(next)?.key === item.key) next = next.nextElementSibling;
    else list.insertBefore(createItem(item), next);
  }
  while (next?.isConnected) list.lastElementChild.remove();
}

const continues = (item, drawn) =>
  item.text.startsWith(drawn.text) &&
  ['kind', 'detail', 'status'].every((name) => item[name] === drawn[name]) &&
  !item.actions === !drawn.actions;

function appendText(element, item) {
  const added = item.text.slice(drawnItems.get(element).text.length);
  if (added) element.querySelector('p').firstChild.appendData(added);
  drawnItems.set(element, item);
}

function createItem(item) {
  const { kind, text, detail, status, actions } = item;
  const element = Object.assign(create('li', create('p', text)), { className: kind });
  if (detail) element.append(create('blockquote', detail));
  if (status) element.append(create('small', status));
  if (actions) element.append(create('footer', ...Object.entries(actions).map(createButton)));
  drawnItems.set(element, item);
  return element;
}

function createButton([name, action]) {
  const button = create('button', name);
  return Object.assign(button, { name, onclick: () => attempt(button, action) });
}

/** Models and customers write this text, so it must never go into innerHTML. */
function create(tag, ...children) {
  const element = document.createElement(tag);
  element.append(...children);
  return element;
}

/** Runs a button's action, and ignores further clicks until it's done. */
export function attempt(button, action) {
  find('[role=alert]').textContent = '';
  button.disabled = true;
  Promise.resolve(action())
    .catch(showError)
    .finally(() => {
      button.disabled = false;
    });
}

function showError(error) {
  console.error(error);
  find('[role=alert]').textContent =
    EXPLANATIONS[error.code] ?? "That didn't work. Please try again.";
}

/** The connection has ended for good, and what's on the page may belong to a user who has left. */
export function showEnd(error) {
  find('main').replaceChildren();
  document.body.classList.add('ended');
  if (error.code === 'user-changed' || error.code === 403) location.reload();
  else showError(error);
}
