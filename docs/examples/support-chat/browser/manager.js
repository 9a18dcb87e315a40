import { connect } from '@aepkit/client';

import { dollars, drawList, find, showEnd } from './dom.js';
import { api, oncePerFrame, syncRows } from './sync.js';

const DATE = new Intl.DateTimeFormat('en', { weekday: 'long', hour: 'numeric', minute: 'numeric' });

const client = connect('/aep');
const refundList = find('#refunds');
const runList = find('#runs');
/** For each running session, the names of its open tool calls by their ids. */
const calls = new Map();
let refunds = [];
let pending = { requests: [], runs: [] };
let isOnline = true;

const draw = oncePerFrame(() => {
  find('[role=status]').hidden = isOnline;
  drawList(refundList, refunds.map(toRefundItem));
  drawList(runList, isOnline ? pending.runs.map(toRunItem) : []);
});

syncRows(client, {
  type: 'x.shop.refunds.changed',
  async load() {
    refunds = await (await api('GET', '/refunds')).json();
    draw();
  },
  onOnline(next) {
    isOnline = next;
    draw();
  },
  onError: showEnd,
});
followTurns().catch(showEnd);

async function followTurns() {
  const filter = { agent: 'support', type: ['run.*', 'tool.*'] };
  const events = client.subscribe({ filter, from: 'all', onPending });
  for await (const { type, session, data } of events) {
    if (type === 'run.started') calls.set(session, new Map());
    else if (type === 'tool.requested') calls.get(session)?.set(data.tool.call_id, data.tool.name);
    else if (type.startsWith('tool.')) calls.get(session)?.delete(data.tool.call_id);
    else if (/finished|failed|cancelled/.test(type)) calls.delete(session);
    draw();
  }
}

function onPending(next) {
  pending = next;
  draw();
}

function toRunItem(run) {
  const tools = [...(calls.get(run.session)?.values() ?? [])].join(', ');
  const isAsking = pending.requests.some(({ session }) => session === run.session);
  const activity = isAsking ? 'Waiting for the customer to confirm' : 'Running';
  return {
    key: run.id,
    kind: 'run',
    text: decodeURIComponent(run.session.split('/')[0]),
    detail: run.data.prompt?.slice(0, 200),
    status: tools ? `${activity} ${tools}` : 'Writing',
    actions: { Stop: () => client.cancel(run) },
  };
}

function toRefundItem(refund) {
  const send = (answer) => api('POST', `/refunds/${refund.id}`, { answer });
  const payment = `${dollars(refund.cents)} to ${refund.customer}`;
  // By withdrawing one request, a customer can slide a larger one under the manager's pointer.
  const allow = () => confirm(`Pay ${payment}?`) && send('allow');
  const state = refund.answer
    ? 'Paying. If this stays, check with your payment provider.'
    : `Expires ${DATE.format(new Date(refund.expires))}`;
  return {
    key: refund.id,
    kind: 'refund',
    text: `${payment} · ${refund.product}`,
    detail: refund.reason,
    status: `Order ${refund.order_id} · ${state}`,
    actions: !refund.answer && { Allow: allow, Deny: () => send('deny') },
  };
}
