// A chat's state, for any framework: stored turns from the table, and running ones from Events.
import { connect } from '@aepkit/client';

import { api, oncePerFrame, syncRows } from './sync.js';

const POLL_INTERVAL_MS = 10_000;
const NOTHING = { requests: [], runs: [], gone: [] };

/** A session is called `customer/turn/…`. */
const turnIdOf = ({ session }) => Number(session.split('/')[1]);
const lengthOf = (reply) =>
  reply.reduce((sum, { role, text }) => sum + (role === 'agent' ? text.trim().length : 0), 0);

/** Calls `onChange` with `{ turns, refunds, pending, isOnline }`, at most once a frame. */
export function openChat(onChange, onError) {
  const client = connect('/aep');
  /** The reply so far of each running turn, and the controller that ends its subscription. */
  const live = new Map();
  let stored;
  let pending = NOTHING;
  let isOnline = true;
  let isClosed = false;

  const draw = oncePerFrame(() => {
    if (!stored || isClosed) return;
    const turns = stored.turns.map((turn) => (turn.status === 'running' ? withLive(turn) : turn));
    onChange({ turns, refunds: stored.refunds, pending: isOnline ? pending : NOTHING, isOnline });
  });

  const refresh = syncRows(client, {
    type: 'x.shop.*',
    load,
    onPending(next) {
      pending = next;
      update();
    },
    onOnline(next) {
      isOnline = next;
      draw();
    },
    onError: fail,
  });
  // A server can die between saving a turn and announcing it.
  const poll = setInterval(() => runningIds().forEach((id) => refresh(id)), POLL_INTERVAL_MS);

  async function load(from) {
    const loaded = await (await api('GET', `/chat?from=${from}`)).json();
    if (stored && stored.customer !== loaded.customer) {
      throw Object.assign(new Error('Someone else has logged in'), { code: 'user-changed' });
    }
    const older = stored?.turns.filter(({ id }) => id < from) ?? [];
    stored = { ...loaded, turns: [...older, ...loaded.turns] };
    update();
  }

  function runningIds() {
    return stored?.turns.filter(({ status }) => status === 'running').map(({ id }) => id) ?? [];
  }

  /** A turn keeps its pieces until its final row has arrived, so its text never disappears. */
  function update() {
    const running = runningIds();
    for (const run of [...pending.runs, ...pending.gone]) {
      if (running.includes(turnIdOf(run)) && !live.has(turnIdOf(run))) follow(run).catch(fail);
    }
    for (const [id, { controller }] of live) {
      if (running.includes(id)) continue;
      controller.abort();
      live.delete(id);
    }
    draw();
  }

  async function follow(run) {
    const reply = new Map();
    const controller = new AbortController();
    live.set(turnIdOf(run), { reply, controller });
    const filter = { session: run.session };
    const events = client.subscribe({ filter, from: 'all', signal: controller.signal });
    for await (const { type, id, subject, data } of events) {
      const part = reply.get(subject) ?? { role: 'agent', text: '' };
      const change = (fields) => reply.set(subject, { ...part, ...fields });
      if (type === 'x.aepkit.message.delta') change({ text: part.text + data.text, isOpen: true });
      if (type === 'x.aepkit.message.replied') change({ text: data.text, isOpen: false });
      if (type === 'attention.requested') {
        reply.set(id, { role: 'question', text: data.prompt, id });
      }
      if (type === 'attention.answered') change({ answer: data.answer.option });
      draw();
    }
  }

  function withLive(turn) {
    const pieces = [...(live.get(turn.id)?.reply.values() ?? [])];
    // Until the pieces have caught up, the saved text is longer.
    const reply = lengthOf(pieces) < lengthOf(turn.reply) ? turn.reply : pieces;
    const isOwn = (event) => turnIdOf(event) === turn.id;
    if (pending.gone.some(isOwn)) return { ...turn, reply, status: 'interrupted' };
    const isWriting = pieces.some(({ isOpen, text }) => isOpen && text.trim());
    return { ...turn, reply, isThinking: isOnline && !isWriting && !pending.requests.some(isOwn) };
  }

  function fail(error) {
    if (!isClosed) onError(error);
    close();
  }

  function close() {
    isClosed = true;
    clearInterval(poll);
    client.close();
  }

  return {
    send: (text) => api('POST', '/chat', { text }),
    answer: (request, option) => client.respond(request, { option }),
    stop: () => Promise.all(pending.runs.map((run) => client.cancel(run))),
    withdraw: (refund) => api('POST', `/refunds/${refund.id}`, { answer: 'withdraw' }),
    deleteChat: () => api('DELETE', '/chat'),
    close,
  };
}
