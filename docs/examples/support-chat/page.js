// Puts the chat on the page. In your app, this is React, Vue or whatever you use.
import { openChat } from './chat.js';

const list = document.querySelector('ol');
const notice = document.querySelector('[role=alert]');
const form = document.forms.message;

const EXPLANATIONS = {
  'already-answered': 'That was already settled, perhaps in another tab.',
  'agent-gone': 'The agent has gone. Please ask again.',
  unauthorized: 'Log in to start chatting.',
};
const OUTCOMES = { allow: 'Allowed', deny: 'Denied' };

const chat = openChat(render, showError);
document.body.dataset.user = /user=(\w+)/.exec(document.cookie)?.[1] ?? '';

form.stop.onclick = () => attempt(chat.stop());
form.onsubmit = (event) => {
  event.preventDefault();
  attempt(chat.send(form.text.value));
  form.reset();
};

function render({ items, pending }) {
  form.stop.hidden = pending.runs.length === 0;
  for (const { id, role, content } of items) {
    const item = document.getElementById(id) ?? list.appendChild(create('li', { id }));
    const request = pending.requests.find((event) => event.id === id);
    const isGone = pending.gone.some((event) => event.id === id) && role === 'request';
    // Leave the rest alone, so that a button isn't replaced in the middle of a click.
    const state = [role, content.length, Boolean(request), isGone].join();
    if (item.dataset.state === state) continue;
    item.dataset.state = state;
    item.className = role;
    // Models and users write this text, so it must never go into innerHTML.
    item.textContent = content;
    const outcome = isGone ? EXPLANATIONS['agent-gone'] : OUTCOMES[role];
    const footer = request ? [button(request, 'allow'), button(request, 'deny')] : [outcome];
    if (request || outcome) item.appendChild(create('footer')).append(...footer);
  }
}

function button(request, option) {
  const textContent = option === 'allow' ? 'Allow' : 'Deny';
  return create('button', { textContent, onclick: () => attempt(chat.answer(request, option)) });
}

function create(tag, properties) {
  return Object.assign(document.createElement(tag), properties);
}

function attempt(action) {
  notice.textContent = '';
  action.catch(showError);
}

function showError(error) {
  notice.textContent = EXPLANATIONS[error.code] ?? error.message;
}
