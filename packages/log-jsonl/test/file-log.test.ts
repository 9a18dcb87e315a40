import { readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { JsonlWriter } from '@aepkit/binding-jsonl/writer';
import { buildWire, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { type FileLog, type FileLogOptions, openFileLog } from '../src/index.js';

const event = (seq: number, more = {}) => buildWire({ id: `e${seq}`, seq, ...more });

async function setup(name = 'events') {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  const path = dir.file(name);
  return {
    path,
    files: () =>
      readdirSync(path)
        .filter((file) => file.endsWith('.jsonl'))
        .map((file) => join(path, file)),
    async open(options: Partial<FileLogOptions> = {}) {
      const log = await openFileLog({ path, ...options });
      onTestFinished(log.close);
      return log;
    },
  };
}

async function read(log: FileLog, offset = 0) {
  const chunks = await Array.fromAsync(log.replay({ type: 'offset', offset }, log.offset()));
  return chunks.flat().flatMap((step) => (step.type === 'event' ? step.wire.event.seq : []));
}

it.each([5, 300])(
  'a batch that lost its last %i bytes is ignored, and its cursor has a gap',
  async (bytes) => {
    const { open, files } = await setup();
    const before = await open();
    await before.append([event(0)]);
    const kept = before.cursor!();
    await before.append([event(1), event(2)]);
    const lost = before.cursor!();
    await before.close();
    truncateSync(files()[0]!, statSync(files()[0]!).size - bytes);

    const onError = vi.fn();
    const between = await open({ onError });
    await between.append([event(3), event(4), event(5)]);
    await between.close();
    const log = await open({ onError });
    expect(await read(log)).toEqual([0, 3, 4, 5]);
    expect([await log.resolveCursor!(kept), await log.resolveCursor!(lost)]).toEqual([
      { offset: 1, hasGap: false },
      { offset: 1, hasGap: true },
    ]);
    expect(onError).not.toHaveBeenCalled();
  },
);

it('a damaged line is reported, and a replay across it does not pass for complete', async () => {
  const { open, files } = await setup();
  const before = await open();
  for (const seq of [0, 1, 2]) await before.append([event(seq)]);
  await before.close();
  writeFileSync(files()[0]!, readFileSync(files()[0]!, 'utf8').replace('"e1"', '?'));
  const onError = vi.fn();
  const log = await open({ onError });
  expect(onError.mock.calls).toMatchObject([[{ code: 'damaged' }]]);
  await expect(read(log)).rejects.toMatchObject({ code: 'replay-evicted' });
  expect(await read(log, 2)).toEqual([2]);
});

it.each([
  [2, '?'],
  [3, '  '],
  [4, '?'],
  [
    4,
    buildWire({ type: 'agent.heartbeat', session: undefined, seq: undefined, epoch: undefined })
      .json,
  ],
])('damage to line %i, in the last batch, gives earlier cursors a gap', async (index, text) => {
  const { open, files } = await setup();
  const before = await open();
  await before.append([event(0)]);
  const cursor = before.cursor!();
  await before.append([event(1), event(2)]);
  await before.close();
  const [file = ''] = files();
  writeFileSync(file, readFileSync(file, 'utf8').split('\n').with(index, text).join('\n'));
  const log = await open();
  await log.append([event(3)]);
  expect(await log.resolveCursor!(cursor)).toEqual({ offset: 1, hasGap: true });
  expect(await log.resolveCursor!(log.cursor!())).toEqual({ offset: log.offset(), hasGap: false });
});

it('the oldest files make room, and later cursors keep their place', async () => {
  const { open, files } = await setup();
  const before = await open({ maxBytes: 50_000 });
  const cursors = [];
  for (let seq = 0; seq < 100; seq += 1) {
    await before.append([event(seq, { data: { text: 'x'.repeat(2000) } })]);
    cursors.push(before.cursor!());
  }
  await before.close();
  expect(files().reduce((sum, file) => sum + statSync(file).size, 0)).toBeLessThanOrEqual(50_000);
  const log = await open();
  expect(await log.resolveCursor!(cursors[0]!)).toBeUndefined();
  expect(await read(log, (await log.resolveCursor!(cursors[97]!))?.offset)).toEqual([98, 99]);
});

it('a failed write leaves no trace, and the next one succeeds', async () => {
  const { open } = await setup();
  const log = await open();
  await log.append([event(0)]);
  const append = vi.spyOn(JsonlWriter.prototype, 'append');
  onTestFinished(() => append.mockRestore());
  append.mockImplementationOnce(async function (this: JsonlWriter, lines) {
    await this.append(lines);
    throw new Error('the flush failed');
  });
  await expect(log.append([event(1)])).rejects.toThrow('flush');
  await log.append([event(2)]);
  await log.close();
  expect([await read(log), await read(await open())]).toEqual([
    [0, 2],
    [0, 2],
  ]);
});

it.each(['events', 'long'.repeat(40)])(
  'a second writer is refused until the first has closed',
  async (name) => {
    const { open } = await setup(name);
    const first = await open();
    await expect(open()).rejects.toMatchObject({ code: 'locked' });
    await expect(open()).rejects.toMatchObject({ code: 'locked' });
    await first.close();
    await expect(first.append([event(0)])).rejects.toMatchObject({ code: 'closed' });
    await open();
  },
);

it.each(['full', undefined])(
  'files are private, and omit the text of an answer labeled %s',
  async (capture) => {
    needs('sh');
    const { open, files, path } = await setup();
    const log = await open();
    const data = { answer: { option: 'allow', text: 'hunter2', values: { pin: 'hunter2' } } };
    await log.append([
      event(0),
      buildWire({ type: 'control.attention.respond', seq: undefined, capture, data }),
    ]);
    expect(readFileSync(files()[0]!, 'utf8')).toContain('allow');
    expect(readFileSync(files()[0]!, 'utf8')).not.toContain('hunter2');
    expect([path, ...files()].map((each) => statSync(each).mode & 0o777)).toEqual([0o700, 0o600]);
  },
);
