import { writeFileSync } from 'node:fs';

import { tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { fileEnd, lastLineStart, readRange } from '../src/file-system.js';
import { type JsonlFile, nodeFileSystem } from '../src/writer.js';

async function withFile<T>(content: string, run: (file: JsonlFile) => Promise<T>): Promise<T> {
  await using dir = await tempDir();
  const path = dir.file('f');
  writeFileSync(path, content);
  const file = await nodeFileSystem.openAppend(path, 0o600);
  try {
    return await run(file);
  } finally {
    await file.close();
  }
}

describe('fileEnd', () => {
  it.each([
    ['', false],
    ['a\n', false],
    ['a', true],
    ['a\nb', true],
    ['\r', true],
  ])('fileEnd detects whether %j ends in an incomplete line', async (content, torn) => {
    expect(await withFile(content, fileEnd)).toEqual({ size: content.length, torn });
  });

  it('fileEnd waits for a line that another process is writing', async () => {
    const end = await withFile('a\nb', async (file) => {
      let looks = 0;
      const growing: JsonlFile = {
        ...file,
        info: async () => {
          looks += 1;
          if (looks === 2) await file.write(Buffer.from('c'));
          if (looks === 3) await file.write(Buffer.from('d\n'));
          return file.info();
        },
      };
      return fileEnd(growing);
    });
    expect(end).toEqual({ size: 6, torn: false });
  });

  it('fileEnd returns even if the file never stops growing', async () => {
    const end = await withFile('a', async (file) =>
      fileEnd({ ...file, info: async () => (await file.write(Buffer.from('x')), file.info()) }),
    );
    expect(end.torn).toBe(true);
  });
});

describe('lastLineStart', () => {
  it('lastLineStart searches back over several reads', async () => {
    for (const rest of [0, 1, 65_535, 65_536, 65_537, 200_000]) {
      expect(await withFile(`ab\n${'x'.repeat(rest)}`, (file) => lastLineStart(file, rest + 3))).toBe(3);
    }
    expect(await withFile('x'.repeat(70_000), (file) => lastLineStart(file, 70_000))).toBe(0);
  });
});

describe('readRange', () => {
  it('readRange returns the existing bytes, even if the system returns few at a time', async () => {
    await withFile('abcdef', async (file) => {
      const slow: JsonlFile = { ...file, read: (into, offset) => file.read(into.subarray(0, 1), offset) };
      expect(Buffer.from(await readRange(slow, 1, 4)).toString()).toBe('bcd');
      expect(Buffer.from(await readRange(slow, 4, 9)).toString()).toBe('ef');
    });
  });
});
