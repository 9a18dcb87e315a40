// Add `aep` to your web server, and call `answer` for each message. It needs @aepkit/server.
// `agent` is the one in openai-agents.mjs. With LangGraph, call `graph.invoke` in the `try` block
// instead, since its model node already streams.
import { createEmitter } from '@aepkit/emitter';
import { createServer } from '@aepkit/server';
import { run } from '@openai/agents';

import { agent, findUser } from './your-app.mjs';

export const aep = createServer({
  basePath: '/aep',
  async login(request) {
    const user = await findUser(request.headers.get('cookie'));
    return user && { name: user.id, scopes: ['observe', 'control'], sessions: [user.id] };
  },
});
const emitter = createEmitter({
  agent: 'support',
  transport: aep.transport,
  ceiling: 'full', // streamed text can't be redacted
  ceilings: { tool: 'redacted' },
});

export async function answer(user, prompt) {
  const session = await emitter.session({ prefix: user.id });
  const turn = session.startRun(prompt);
  try {
    const options = { context: { turn }, signal: turn.signal, stream: true };
    const result = await run(agent, prompt, options);
    for await (const { data } of result) {
      if (data?.type === 'output_text_delta') turn.text(data.delta);
      if (data?.type === 'response_done') turn.text('', { end: true }); // a handoff may follow
    }
    await result.completed;
    turn.finish();
  } catch (error) {
    turn.fail(error);
  } finally {
    session.end();
  }
}
