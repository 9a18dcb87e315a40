import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildWire, type TempDir, tempDir } from '@aepkit/testkit';
import { beforeAll, expect, it } from 'vitest';

import { aepIn } from '../../support.js';

const ID = '1497549923779084301';
const CALL = { session: 's1', run: 'r1', subject: 'order', capture: 'full' } as const;
const tool = { name: 'order', call_id: 'c1' };
const LOG = [
  buildWire({ ...CALL, type: 'run.started', seq: 0, data: {} }),
  buildWire({ ...CALL, type: 'tool.requested', seq: 1, data: { tool, args: { id: 'ID' } } }),
  buildWire({
    ...CALL,
    type: 'tool.completed',
    seq: 2,
    data: { tool, status: 'success', result: { paid: 'ID' } },
  }),
  buildWire({ ...CALL, type: 'run.finished', seq: 3, data: {} }),
].map(({ json }) => `${json.replace('"ID"', ID)}\n`);

let dir: TempDir;
let url: string;
const aep = (line: string, input = '') =>
  aepIn(dir.path).run(line.split(' '), { env: { AEP_DATA: dir.file('data') }, input });

beforeAll(async () => {
  dir = await tempDir();
  const monitor = await startMonitor({
    port: 0,
    data: dir.file('data'),
    spool: 'off',
    capture: 'full',
    'local-read': 'full',
  });
  ({ url } = monitor);
  await aep(`history import - --url ${url}`, LOG.join(''));
  return async () => {
    await monitor.close();
    await dir.remove();
  };
});

it.each([
  ['show s1 --calls', `id: ${ID}`],
  ['history export', `"id":${ID}`],
  ['history export --format cloudevents', `"id":${ID}`],
  ['history export --format otlp-logs --capture full', `"intValue":"${ID}"`],
  ['history export --format otlp-traces --capture full', ID],
])('aep %s keeps a long id exact', async (line, expected) => {
  const { stdout, stderr } = await aep(line);
  expect(stdout, stderr).toContain(expected);
});

it("a call's details in the API keep a long id exact", async () => {
  const details = await (await fetch(`${url}/api/sessions/1/calls/1`)).text();
  expect(details).toContain(`"input":{"id":${ID}}`);
  expect(details).toContain(`paid: ${ID}`);
});
