import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { aepIn, startCollector } from './support.js';

it('delete removes the sessions that it was told to, and asks first', { timeout: 60_000 }, async () => {
  await using home = await tempDir();
  const aep = aepIn(home.path);
  const collector = await startCollector(aep, ['--data', home.file('data')]);
  const env = { AEP_URL: collector.url, AEP_DATA: home.file('data') };
  const sessions = [['one', '/code/shop/api', '2026-01-01'], ['two', '/code/shop', '2026-03-01'], ['four', '/code/other', '2026-01-01'], ['three', '/code/shopping', '2026-01-01']] as const;
  const events = sessions.map(([session, cwd, day]) => buildWire({ session, agent: session, source: `aep://test/${session}`, type: 'session.started', data: { cwd }, capture: 'redacted', time: `${day}T00:00:00Z` }).json);
  const headers = { 'content-type': 'application/x-ndjson', 'aep-version': '0.1' };
  expect((await fetch(`${collector.url}/events`, { method: 'POST', body: `${events.join('\n')}\n`, headers })).status).toBe(202);
  expect(await aep.run(['delete', '--folder', '', '--yes'], { env })).toMatchObject({ code: 2, stderr: 'aep: --folder must not be empty\n' });
  expect(await aep.run(['delete', '--folder', '/code/shop'], { env })).toMatchObject({ code: 2, stderr: 'aep: cannot ask without a terminal. Use --yes to delete without a question\n' });
  expect(await aep.run(['delete', '--folder', '/code/shop', '--before', '2026-02-01', '--yes'], { env })).toMatchObject({ code: 0, stdout: 'Deleted 1 session with 1 Event.\n' });
  expect(await aep.run(['delete', 'tw', '--yes', '--json'], { env })).toMatchObject({ code: 0, stdout: '{"sessions":1,"events":1}\n' });
  await aep.run(['delete', '--agent', 'four', '--yes'], { env });
  const { stdout } = await aep.run(['sessions', '--json'], { env });
  expect(stdout).toMatch(/^.*"session":"three".*\n$/);
  await collector.process.stop();
});
