import { ASKING, startAsking } from '../lib/steps.mjs';

/** Another user of the machine, who has no key, beside the agent of the owner. */
export const scenarios = [
  {
    name: 'stranger-cannot-close-a-request',
    agents: ['claude'],
    answersFromElsewhere: true,
    expects: "A caller without a key cannot end the owner's request. The owner is its approver.",
    async run(t) {
      await startAsking(t);
      const [{ session, sessionId, sender }] = await t.aep.sessions();
      await t.expect('the sender', () => sender, 'owner');

      const forged = await fetch(`${t.aep.url}/hooks/claude-code`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ session_id: session, hook_event_name: 'Stop' }),
      });
      await t.expect('the response to a forged call', () => forged.status, 409);
      await t.agree('after the forged call', ASKING);

      const [request] = await t.aep.inbox();
      await t.aep.respond(request, '--option', 'allow');
      await t.idle('That was all.');
      const readApprovers = async () => {
        const { rows } = await t.aep.call('GET /api/sessions/{sessionId}/requests', { sessionId });
        return rows.map(({ approver }) => approver);
      };
      await t.expect('the approver', readApprovers, ['owner']);
    },
  },
];
