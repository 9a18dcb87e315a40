import { writeFileSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { fileEnd } from '../src/open-file.js';

async function withFile<T>(content: string, run: (file: FileHandle) => Promise<T>): Promise<T> {
  await using dir = await tempDir();
  const path = dir.file('f');
  writeFileSync(path, content);
  const file = await open(path, 'a+');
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
      const growing = {
        read: file.read.bind(file),
        stat: async () => {
          looks += 1;
          if (looks === 2) await file.write(Buffer.from('c'));
          if (looks === 3) await file.write(Buffer.from('d\n'));
          return file.stat();
        },
      };
      return fileEnd(growing as FileHandle);
    });
    expect(end).toEqual({ size: 6, torn: false });
  });

  it('fileEnd returns even if the file never stops growing', async () => {
    const end = await withFile('a', async (file) =>
      fileEnd({
        read: file.read.bind(file),
        async stat() {
          await file.write(Buffer.from('x'));
          return await file.stat();
        },
      } as FileHandle),
    );
    expect(end.torn).toBe(true);
  });
});
