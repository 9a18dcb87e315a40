import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { aepIn } from '../support.js';

it('aep history export --session selects every session under a prefix, and no others', async () => {
  const dir = await tempDir();
  const monitor = await startMonitor({ port: 0, data: dir.file('data'), spool: 'off' });
  onTestFinished(() => monitor.close().then(dir.remove));
  const aep = (line: string, input = '') =>
    aepIn(dir.path).run(line.split(' '), { env: { AEP_DATA: dir.file('data') }, input });
  const log = ['cust-7/a', 'cust-70/a', 'cust-7/b'].map((session) => buildWire({ session }).json);
  await aep('history import -', `${log.join('\n')}\n`);

  const { stdout } = await aep('history export --session cust-7/');
  expect(stdout.match(/cust-\d+\/\w/g)).toEqual(['cust-7/a', 'cust-7/b']);
});
