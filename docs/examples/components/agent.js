// Stands in for your agent. Save it beside aep.js.
import { setTimeout } from 'node:timers/promises';

import { getAep } from './aep.js';

export async function answer(user, prompt) {
  const { emitter } = await getAep();
  const session = await emitter.session({ prefix: user.id });
  try {
    await session.run(prompt, async ({ signal }) => {
      // Throws unless the user allows it in time.
      await session.ask({ prompt: 'Refund order 1042?', timeoutMs: 10 * 60_000 });
      await setTimeout(60_000, undefined, { signal }); // works until the user stops it
    });
  } finally {
    session.end();
  }
}
