// Puts the chat on the page. In your app, this is React, Vue or whatever you use.
import { openChat } from './chat.js';

const list = document.querySelector('ol');
const notice = document.querySelector('[role=alert]');
const form = document.forms.message;

const EXPLANATIONS = {
  'already-answered': 'That was already settled, perhaps in another tab.',
  'agent-gone': 'The agent has gone. Please ask again.',
  'not-allowed': "You aren't allowed to do that. Try logging in again.",
  timeout: "The agent hasn't answered yet. Please try again.",
  unauthorized: 'Log in to start chatting.',
};
const OUTCOMES = {
  allow: 'Allowed',
  deny: 'Denied',
  'gone request': EXPLANATIONS['agent-gone'],
  'gone user': 'Interrupted',
};

const findUser = () => /user=(\w+)/.exec(document.cookie)?.[1] ?? '';
const user = findUser();
document.body.dataset.user = user;
// Another tab may have logged in as someone else, who mustn't carry on with this chat.
setInterval(() => findUser() !== user && location.reload(), 500);

const chat = openChat(render, (error) => {
  render({ items: [], pending: { runs: [] }, isOnline: true });
  list.replaceChildren();
  showError(error);
});

form.stop.onclick = () => attempt(form.stop, chat.stop);
form.onsubmit = (event) => {
  event.preventDefault();
  attempt(form.send, () => chat.send(form.text.value).then(() => form.reset()));
};

function render({ items, pending, isOnline }) {
  const status = document.querySelector('[role=status]');
  if (isOnline && !status.hidden) notice.textContent = '';
  status.hidden = isOnline;
  form.stop.hidden = pending.runs.length === 0;
  for (const { id, role, content } of items) {
    const item = document.getElementById(id) ?? list.appendChild(create('li', { id }));
    const request = pending.requests.find((event) => event.id === id);
    const isGone = pending.gone.some((event) => event.id === id);
    const outcome = OUTCOMES[isGone ? `gone ${role}` : role];
    // Leave the rest alone, so that a button isn't replaced in the middle of a click.
    const state = [role, content.length, Boolean(request), outcome].join();
    if (item.dataset.state === state) continue;
    item.dataset.state = state;
    item.className = role;
    // Models and users write this text, so it must never go into innerHTML.
    item.textContent = content;
    const footer = request ? [button(request, 'allow'), button(request, 'deny')] : [outcome];
    if (request || outcome) item.appendChild(create('footer')).append(...footer);
  }
}

function button(request, option) {
  const element = create('button', { textContent: option === 'allow' ? 'Allow' : 'Deny' });
  element.onclick = () => attempt(element, () => chat.answer(request, option));
  return element;
}

function create(tag, properties) {
  return Object.assign(document.createElement(tag), properties);
}

/** Runs a button's action, and ignores further clicks until it's done. */
function attempt(button, action) {
  notice.textContent = '';
  button.disabled = true;
  action()
    .catch(showError)
    .finally(() => {
      button.disabled = false;
    });
}

function showError(error) {
  notice.textContent = EXPLANATIONS[error.code] ?? error.message;
}
