// Works for 30 seconds. Meanwhile, try `aep pause`, `aep resume` and `aep stop` with its id.
import { setTimeout } from 'node:timers/promises';

import { createLocalEmitter } from '@aepkit/emitter/local';

const emitter = createLocalEmitter({ agent: 'night-shift', ceiling: 'redacted' });
const session = await emitter.session();
session.emit('session.started', { data: { cwd: process.cwd() } });
console.log(`aep pause ${session.name}`);

const verify = ({ path }, { signal }) => setTimeout(1000, `${path} is intact`, { signal });

try {
  await session.run('Check the backups', async (run) => {
    run.usage({ model: 'claude-sonnet-4-5', inputTokens: 12_000, outputTokens: 300 });
    for (let day = 1; day <= 30; day += 1) {
      await run.tool('Verify', { path: `backup-${day}.tar` }, verify);
    }
    return 'The backups are fine.';
  });
} catch (error) {
  if (error.name !== 'AbortError') throw error; // `aep stop` ends up here
} finally {
  session.end();
  await emitter.close();
}
