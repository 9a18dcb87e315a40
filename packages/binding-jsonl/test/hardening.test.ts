import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';

import { buildSession, buildWire, tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { encodeName } from '../src/file-names.js';
import { JsonlReader } from '../src/reader.js';
import { JsonlWriter } from '../src/writer.js';
import { ids, others, probe } from './support.js';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

describe('a line without end', () => {
  it('reader buffers at most the limit of an endless line, reports it once, and continues', () => {
    const reader = new JsonlReader({ maxLineBytes: 1_048_576 });
    const chunk = new Uint8Array(65_536).fill(0x20);
    const before = process.memoryUsage().arrayBuffers;
    let most = 0;
    for (let turn = 0; turn < 1_024; turn += 1) {
      expect(reader.push(chunk)).toEqual([]);
      most = Math.max(most, process.memoryUsage().arrayBuffers - before);
    }
    const size = 1_024 * 65_536;
    expect(most).toBeLessThan(4 * 1_048_576);
    expect(reader.tail()).toEqual({ type: 'tail', line: 1, start: 0, end: size });
    const items = reader.push(bytes(`\n${buildWire().json}\n`));
    expect(items).toMatchObject([
      { type: 'invalid', code: 'line-too-long', line: 1, start: 0, end: size + 1 },
      { type: 'event', line: 2 },
    ]);
  });

  it('reader skips an overlong line that arrives in one chunk', () => {
    const items = new JsonlReader({ maxLineBytes: 100_000 }).push(
      Buffer.concat([Buffer.alloc(16 * 1_048_576, 0xff), bytes(`\n${buildWire().json}\n`)]),
    );
    expect(items).toMatchObject([{ code: 'line-too-long' }, { type: 'event' }]);
  });

  it('reader needs linear time for a line that arrives byte by byte', () => {
    const reader = new JsonlReader({ maxLineBytes: Infinity });
    const { json } = buildWire({ data: { text: 'x'.repeat(1_000_000) } });
    for (const byte of bytes(json)) reader.push(Uint8Array.of(byte));
    expect(ids(reader.push(bytes('\n')))).toHaveLength(1);
  });
});

describe('hostile lines', () => {
  it.each([
    ['depth', '['.repeat(100_000), 'too-deep'],
    ['closed arrays, nested too deeply', `${'['.repeat(50_000)}${']'.repeat(50_000)}`, 'too-deep'],
    ['objects, nested too deeply', '{"a":'.repeat(100_000), 'too-deep'],
    ['a number with a million digits', '9'.repeat(1_000_000), 'not-an-object'],
    ['a duplicate member name', '{"aep":"0.1","\\u0061ep":"9.0"}', 'duplicate-member'],
    ['a prototype', '{"__proto__":{"aep":"0.1"},"constructor":1}', 'missing-attribute'],
  ])('reader reports and skips a line with %s', (_name, line, code) => {
    const items = new JsonlReader().push(bytes(`${line}\n${buildWire().json}\n`));
    expect(items).toMatchObject([{ type: 'invalid', code }, { type: 'event' }]);
  });

  it('reader stores only counts for many versions, blank lines and line ends', () => {
    const reader = new JsonlReader();
    let reported = 0;
    for (let turn = 0; turn < 2_000; turn += 1) {
      reported += reader.push(bytes(`{"aep":"${String(turn)}.0"}\n`)).length;
    }
    expect([reported, reader.skipped]).toEqual([16, 2_000]);
    expect(reader.push(new Uint8Array(65_536).fill(0x0a))).toHaveLength(65_536);
  });

  it('reader never shows values of a line in an error message', () => {
    const items = new JsonlReader().push(
      bytes('{"aep":"0.1","id":"SECRET","type":"SECRET SECRET"}\nSECRET\n'),
    );
    expect(JSON.stringify(items)).not.toContain('SECRET');
  });
});

describe('an Event that changes while it is written', () => {
  it('writer writes the Event as it was given, and no other memory', async () => {
    await using dir = await tempDir();
    const wire = { ...buildWire({ data: { text: 'x'.repeat(10_000) } }) };
    const { json } = wire;
    await using writer = new JsonlWriter({ path: dir.file('a') });
    const written = writer.append(wire);
    wire.json = '{}';
    await written;
    expect(readFileSync(dir.file('a'), 'utf8')).toBe(`${json}\n`);
  });
});

describe('hostile names', () => {
  it('encodeName takes little time for very long ids', () => {
    expect(encodeName('\u0000'.repeat(1_000_000))).toHaveLength(66);
  });
});

describe('hostile files', () => {
  it('follower limits its memory for hostile files', async () => {
    await using dir = await tempDir();
    const path = dir.file('a');
    const [event] = buildSession(1);
    writeFileSync(path, `${'x'.repeat(3_000_000)}\n\0\0\n${event!.json}\n${'y'.repeat(500_000)}`);
    await using follower = probe(path, { watch: false, maxLineBytes: 100_000, pollMs: 10 });
    expect(await follower.events(1)).toEqual([event!.event.id]);
    expect(others(follower.items)).toEqual(['opened', 'invalid', 'invalid']);
    expect(follower.follower.position()).toMatchObject({
      line: 4,
      offset: 3_000_004 + Buffer.byteLength(event!.json) + 1,
    });
    appendFileSync(path, `\n${event!.json}\n`);
    await follower.events(2);
  });

  it('writer appends after an incomplete line of several megabytes', async () => {
    await using dir = await tempDir();
    const path = dir.file('a');
    writeFileSync(path, `${buildWire().json}\n${'x'.repeat(3_000_000)}`);
    await using writer = new JsonlWriter({ path });
    await writer.append(buildWire());
    await writer.close();
    await using follower = probe(path, { watch: false });
    await follower.events(2);
    expect(others(follower.items)).toEqual(['opened', 'invalid']);
  });
});
