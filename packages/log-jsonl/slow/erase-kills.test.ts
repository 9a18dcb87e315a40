import { launch } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { grep, readTexts } from '../test/erase-support.js';
import { event, range, setup } from '../test/support.js';

const CUSTOMERS = 40;
const pageSizes = { maxFileBytes: 50_000, blockBytes: 8000 };
const ERASER = `
  import { openFileLog } from '${new URL('../dist/index.js', import.meta.url).href}';
  const [path, prefix, delayMs] = process.argv.slice(-3);
  const log = await openFileLog({ path, pageSizes: ${JSON.stringify(pageSizes)} });
  setTimeout(() => process.kill(process.pid, 'SIGKILL'), Number(delayMs));
  await log.erase(prefix);
`;

it('an erasure that is killed at random leaves the other Events as they were', async () => {
  const { open, path } = await setup();
  const wires = range(0, 4000).map((n) => {
    const session = `c${n % CUSTOMERS}/chat`;
    return event(n, { session, data: n % 3 === 0 ? undefined : { text: `${session} said` } });
  });
  const first = await open({ pageSizes });
  for (let n = 0; n < wires.length; n += 50) await first.append(wires.slice(n, n + 50));
  await first.close();

  let before = wires.map(({ json }) => json);
  let interrupted = 0;
  for (const customer of range(0, CUSTOMERS)) {
    const prefix = `c${customer}`;
    const args = ['--input-type=module', '-e', ERASER, path, prefix, String(Math.random() * 300)];
    await launch(process.execPath, { args }).exit;
    const errors: unknown[] = [];
    const log = await open({ pageSizes, onError: (error) => errors.push(error) });
    const found = await readTexts(log, { typePrefixes: ['tool.'] });
    const { events } = await log.erase(prefix);
    if (events > 0 && events < wires.length / CUSTOMERS) interrupted += 1;
    const after = await readTexts(log);
    await log.close();

    const changed = range(0, wires.length).filter((n) => after[n] !== before[n]);
    expect(changed).toEqual(range(0, wires.length).filter((n) => n % CUSTOMERS === customer));
    expect(after.filter((text, n) => found[n] !== text && found[n] !== before[n])).toEqual([]);
    expect([grep(path, `${prefix}/chat said`), errors]).toEqual([[], []]);
    before = after;
  }
  expect(interrupted).toBeGreaterThan(0);
}, 300_000);
