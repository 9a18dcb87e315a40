import { connect } from '@aepkit/client';

/** Keeps a chat up to date, and calls `onChange` with `{ items, pending }`. */
export function openChat(onChange, onError) {
  const client = connect('/aep');
  const items = new Map();
  let pending = { requests: [], runs: [], gone: [] };

  function onPending(next = pending) {
    pending = next;
    onChange({ items: [...items.values()], pending });
  }

  async function follow() {
    for await (const { type, id, subject, data } of client.subscribe({ from: 'all', onPending })) {
      const put = (id, role, content) => items.set(id, { id, role, content });
      const soFar = items.get(subject)?.content ?? '';
      if (type === 'run.started') put(id, 'user', data.prompt);
      if (type === 'x.aepkit.message.delta') put(subject, 'assistant', soFar + data.text);
      if (type === 'x.aepkit.message.replied') put(subject, 'assistant', data.text);
      if (type === 'attention.requested') put(id, 'request', data.prompt);
      if (type === 'attention.answered') put(subject, data.answer.option, soFar);
      if (type === 'run.cancelled') put(id, 'note', 'Stopped');
      if (type === 'run.failed') put(id, 'note', 'Something went wrong');
      onPending();
    }
  }
  follow().catch(onError);

  const stop = () => Promise.all(pending.runs.map((run) => client.cancel(run)));

  async function send(content) {
    await stop().catch(() => undefined); // the turn may have just ended by itself
    const history = [...items.values()].filter(({ role }) => /user|assistant/.test(role));
    const body = JSON.stringify([...history, { role: 'user', content }]);
    const headers = { 'content-type': 'application/json' };
    const response = await fetch('/chat', { method: 'POST', headers, body });
    if (!response.ok) throw new Error(`Your message wasn't sent: ${response.statusText}`);
  }

  const answer = (request, option) => client.respond(request, { option });
  return { send, stop, answer, close: () => client.close() };
}
