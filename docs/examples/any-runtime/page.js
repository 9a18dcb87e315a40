import { connect } from '@aepkit/client';

const client = connect('/aep');
const show = (error) => document.body.append(error.message);

function button(textContent, act) {
  const onclick = () => act().catch(show);
  return Object.assign(document.createElement('button'), { textContent, onclick });
}

function onPending({ requests, runs }) {
  document.body.replaceChildren(
    button('Ask for a refund', () => fetch('/turn', { method: 'POST' })),
    ...requests.flatMap((request) => [
      request.data?.prompt ?? '',
      button('Allow', () => client.respond(request, { option: 'allow' })),
      button('Deny', () => client.respond(request, { option: 'deny' })),
    ]),
    ...runs.map((run) => button('Stop', () => client.cancel(run))),
  );
}

try {
  for await (const event of client.subscribe({ onPending })) console.log(event.type);
} catch (error) {
  show(error);
}
