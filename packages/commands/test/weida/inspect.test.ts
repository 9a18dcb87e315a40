import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { lines } from '@aepkit/testkit/commands';
import { describe, expect, it } from 'vitest';

import { aepIn } from '../support.js';

async function inspect(
  args: readonly string[],
  input = '',
): Promise<{ code: number | null; out: string[]; stderr: string }> {
  await using home = await tempDir();
  const { code, stdout, stderr } = await aepIn(home.path).run(['weida', 'inspect', ...args], {
    input,
  });
  return { code, out: lines(stdout), stderr };
}

describe('aep weida inspect', () => {
  it('aep weida inspect prints frame and payload of hex digits, with their offsets', async () => {
    const { code, out, stderr } = await inspect(['57 01 08 a2 00 62 2f 74 01 18 64 68 69']);
    expect([code, out, stderr]).toEqual([
      0,
      [
        '       0  DATA, header of 8 bytes at 3: {"endpoint":"/t","contentLen":100}',
        '      11  payload: 2 bytes',
      ],
      '1 frame, 13 bytes\n',
    ]);
  });

  it('aep weida inspect prints offset, rule and consequence of an error', async () => {
    const { code, out } = await inspect(['57030aa200622f740163612a62']);
    expect([code, out]).toEqual([
      1,
      [
        '      11  error: filter-wildcard: * must be a whole segment [W-275]. A receiver closes the connection',
      ],
    ]);
    expect((await inspect(['5701'])).out).toEqual([
      '       2  error: truncated-preamble: the stream ends inside its preamble [NOTE-14]. A receiver closes the connection',
    ]);
    expect((await inspect(['570203a10005', '--stream', 'uni'])).out[0]).toContain(
      'frame-not-allowed',
    );
    expect((await inspect(['570105a100622f74', '--max-header-bytes', '4'])).out[0]).toContain(
      'header-too-long',
    );
  });

  it('aep weida inspect reads bytes or hex digits, from a file or standard input', async () => {
    await using folder = await tempDir();
    const file = join(folder.path, 'stream.bin');
    await writeFile(file, Buffer.from('570603a1000102404003800f4240', 'hex'));
    const records = [
      '       0  CURSOR, header of 3 bytes at 3: {"reportId":1}',
      '       6  record: level 2, offset 64',
      '       9  record: level 3, offset 1000000',
    ];
    expect((await inspect([file])).out).toEqual(records);
    expect((await inspect(['-'], '570603a10001 024040\n03800f4240\n')).out).toEqual(records);
    await writeFile(file, '5706 03a1 0001 0240 4003 800f 4240\n');
    expect((await inspect([file])).out).toEqual(records);
  });

  it('aep weida inspect continues after a frame that ends with its header, and counts ignored bytes', async () => {
    const hello = '570010a5008100011940000219040003800480';
    const { code, out } = await inspect([`${hello}570308a200632f6d640160570203a10005ffff`]);
    expect(code).toBe(0);
    expect(out.map((line) => line.slice(0, 18))).toEqual([
      '       0  HELLO, h',
      '      19  SUBSCRIB',
      '      30  ERROR, h',
      '      36  ignored:',
    ]);
    const wrong = await inspect([`${hello}570308a200632f6d640105`]);
    expect([wrong.code, wrong.out[1]]).toEqual([
      1,
      '      29  error: wrong-type: the value must be a text string [W-125]. A receiver closes the connection',
    ]);
  });

  it('aep weida inspect prints everything before an error', async () => {
    const { code, out, stderr } = await inspect(['570603a10001 024040 0700']);
    expect([code, out, stderr]).toEqual([
      1,
      [
        '       0  CURSOR, header of 3 bytes at 3: {"reportId":1}',
        '       6  record: level 2, offset 64',
        '       9  error: undefined-value: undefined record level 7 [W-343]. A receiver closes the connection',
      ],
      '1 frame, 11 bytes, then an error\n',
    ]);
  });

  it('aep weida inspect prints JSON with large integers as strings and bytes as hex digits', async () => {
    const { out } = await inspect([
      '--json',
      `57 01 32 a3 00 62 2f 74 06 1b ff ff ff ff ff ff ff ff 07 58 20 ${'ab'.repeat(32)}`,
    ]);
    expect(out.map((line) => JSON.parse(line) as unknown)).toEqual([
      {
        type: 'frame',
        at: 0,
        headerAt: 3,
        headerLength: 50,
        frame: {
          kind: 'DATA',
          endpoint: '/t',
          sequence: '18446744073709551615',
          producer: 'ab'.repeat(32),
        },
      },
    ]);
  });

  it('aep weida inspect escapes control characters', async () => {
    const { out } = await inspect(['570107a2006105056103']);
    expect(out.join('')).not.toMatch(/[\u0000-\u001f\u007f-\u009f]/);
    expect((await inspect(['570106a1006461c29b62'])).out.join('')).not.toMatch(/[\u0080-\u009f]/);
  });

  it.each([
    [['nowhere.bin']],
    [['575']],
    [['']],
    [[]],
    [['5701', '--stream', 'bogus']],
    [['5701', '--max-header-bytes', '0']],
  ])('aep weida inspect ends with exit code 2 for %j', async (args) => {
    const { code, out, stderr } = await inspect(args);
    expect([code, out]).toEqual([2, []]);
    expect(stderr).toMatch(/^(aep|error): /);
  });
});
