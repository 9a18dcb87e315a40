import { loadAgent } from '@aepkit/agents';
import { SILENT_LOGGER } from '@aepkit/endpoint/internal';
import { buildEvent } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it } from 'vitest';

import { markAsHeld, type RequestHistory } from '../../../src/live/approvals/held-requests.js';
import { Holds } from '../../../src/live/approvals/holds.js';
import { HOOKS } from '../../../src/live/ingest/hook-principal.js';
import { createSessions } from '../fakes.js';

async function createHolds(heldBy = 'us') {
  const clock = fakeClock();
  const name = { agent: 'claude-code', session: 's' };
  const adapter = (await loadAgent(name.agent)).adapter.create({ host: 'box' });
  const payload = { session_id: 's', hook_event_name: 'PermissionRequest', tool_name: 'Bash' };
  const record = markAsHeld(adapter.read(payload, { isWaiting: true }), heldBy);
  const wire = adapter.place(record).at(-1)!;
  const request = wire.event;
  const sessions = createSessions({ hookIngest: { add: async (_, create) => create(adapter) } });
  const history = { sessions: () => [name], event: () => wire } as unknown as RequestHistory;
  const holds = new Holds(sessions.open(name), { history, instance: 'us', logger: SILENT_LOGGER });
  const command = buildEvent({ subject: request.id, data: { answer: { option: 'deny' } } });
  return {
    clock,
    holds,
    request,
    wait: () => holds.wait({ request, fits: true }, Date.now() + 60_000)!,
    deny: () => holds.decide({ command, sender: HOOKS, adapter }),
  };
}

it('a decision that is being stored beats a second one, a disconnect and the timeout', async () => {
  const { clock, wait, deny } = await createHolds();
  const { result, abandon } = wait();
  const verdict = deny();
  expect(deny()).toBeUndefined();
  abandon();
  await clock.advance(60_000);
  verdict?.onStored?.();
  expect(await result).toMatchObject({ outcome: 'answered' });
});

it.for([
  ['attention.resolved', false],
  ['attention.routed', true],
] as const)('after %s, a request is still held: %s', async ([type, isHeld]) => {
  const { holds, wait, request } = await createHolds();
  wait();
  holds.onEvent(buildEvent({ type, subject: request.id }));
  expect(holds.isBusy).toBe(isHeld);
});

it.for([
  ['us', true],
  ['them', false],
] as const)('a restart recovers a request held by %s: %s', async ([heldBy, isHeld]) => {
  const { holds } = await createHolds(heldBy);
  await holds.recover();
  expect(holds.isBusy).toBe(isHeld);
});
