import { connect } from '@aepkit/client';

const NOTHING = { requests: [], runs: [], gone: [] };

/** Keeps a chat up to date, and calls `onChange` with `{ items, pending, isOnline }`. */
export function openChat(onChange, onError) {
  const client = connect('/aep');
  const items = new Map();
  let pending = NOTHING;
  let isOnline = true;

  function update() {
    onChange({ items: [...items.values()], pending: isOnline ? pending : NOTHING, isOnline });
  }
  function onPending(next) {
    pending = next;
    update();
  }
  function onStatus({ type }) {
    if (type === 'open' || type === 'closed') isOnline = type === 'open';
    update();
  }

  async function follow() {
    const events = client.subscribe({ from: 'all', onPending, onStatus });
    for await (const { type, id, subject, data } of events) {
      const put = (id, role, content) => items.set(id, { id, role, content });
      const soFar = items.get(subject)?.content ?? '';
      if (type === 'run.started') put(id, 'user', data.prompt);
      if (type === 'x.aepkit.message.delta') put(subject, 'assistant', soFar + data.text);
      if (type === 'x.aepkit.message.replied') put(subject, 'assistant', data.text);
      if (type === 'attention.requested') put(id, 'request', data.prompt);
      if (type === 'attention.answered') put(subject, data.answer.option, soFar);
      if (type === 'run.cancelled') put(id, 'note', 'Stopped');
      if (type === 'run.failed') put(id, 'note', 'Something went wrong');
      update();
    }
  }
  follow().catch(onError);

  const stop = () => Promise.all(pending.runs.map((run) => client.cancel(run)));

  async function send(content) {
    if (!isOnline) throw new Error("You're offline. Try again in a moment.");
    await stop().catch(() => undefined); // the open turn may be on another server
    const history = [...items.values()].filter(({ role }) => /user|assistant/.test(role));
    const body = JSON.stringify([...history.slice(-20), { role: 'user', content }]);
    const headers = { 'content-type': 'application/json' };
    const response = await fetch('/chat', { method: 'POST', headers, body });
    if (!response.ok) throw new Error(`Your message wasn't sent: ${response.statusText}`);
  }

  const answer = (request, option) => client.respond(request, { option });
  return { send, stop, answer, close: () => client.close() };
}
