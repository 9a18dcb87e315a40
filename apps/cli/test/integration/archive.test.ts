import { logPath } from '@aepkit/binding-jsonl/writer';
import { tempDir } from '@aepkit/testkit';
import { treeOf } from '@aepkit/testkit/commands';
import { describe, expect, it } from 'vitest';

import { mixedCorpus, NAMES } from '../corpus.js';
import { type Aep, aepIn, startMonitor } from '../support.js';

const monitorIn = (aep: Aep, data: string): ReturnType<typeof startMonitor> =>
  startMonitor(aep, ['--data', data, '--buffer', '3']);

/** Returns the replay of a session, which shows the Events that commands refer to. */
async function replay(url: string, session: string): Promise<string[]> {
  const query = new URLSearchParams({
    from: 'all',
    live: '0',
    filter: JSON.stringify({ session }),
  });
  return (await (await fetch(`${url}/stream?${query.toString()}`)).text())
    .split('\n')
    .filter((line) => line.startsWith('data: '));
}

describe('export, import into an empty monitor, export', () => {
  it(
    'the two exports are byte-identical, for all kinds and orders of Events [B-015]',
    { timeout: 120_000 },
    async () => {
      await using home = await tempDir();
      const aep = aepIn(home.path);
      const first = await monitorIn(aep, home.file('one'));
      const texts = mixedCorpus();
      const incoming = await aep.call(['history', 'import', '-', '--url', first.url], {
        input: `\uFEFF${texts.map((text) => `${text} \r\n`).join('')}`,
      });
      expect([incoming.code, incoming.stderr]).toEqual([
        0,
        `${texts.length} Events accepted: ${texts.length - 1} new, 1 already stored\n`,
      ]);
      const kept = texts.slice(0, 17).concat(texts.slice(18));

      const exported = await aep.call(['history', 'export', home.file('a'), '--url', first.url]);
      expect([exported.code, exported.stdout, exported.stderr]).toEqual([
        0,
        '',
        expect.stringMatching(/^112 Events in \d+ files\n$/),
      ]);
      const tree = await treeOf(home.file('a'));
      // Each line is unchanged, and the lines of a file are in the order of their arrival.
      const files = new Map<string, string>();
      for (const text of kept) {
        const { agent, session } = JSON.parse(text) as { agent: string; session?: string };
        const path = logPath('', { agent, session });
        files.set(path, `${files.get(path) ?? ''}${text}\n`);
      }
      expect(tree).toEqual(
        new Map(
          [...files]
            .map(([path, text]) => [path, Buffer.from(text).toString('latin1')] as const)
            .sort(([a], [b]) => (a < b ? -1 : 1)),
        ),
      );
      expect((await aep.call(['history', 'export', '-', '--url', first.url])).stdout).toBe(
        kept.map((text) => `${text}\n`).join(''),
      );

      const second = await monitorIn(aep, home.file('two'));
      const imported = await aep.call(['history', 'import', home.file('a'), '--url', second.url]);
      expect([imported.code, imported.stderr]).toEqual([
        0,
        '112 Events accepted: 112 new, 0 already stored\n',
      ]);
      expect(
        (await aep.call(['history', 'export', home.file('b'), '--url', second.url])).code,
      ).toBe(0);
      expect(await treeOf(home.file('b'))).toEqual(tree);
      for (const session of ['s', ...NAMES]) {
        expect(await replay(second.url, session)).toEqual(await replay(first.url, session));
      }

      // Another import changes nothing.
      const again = await aep.call([
        'history',
        'import',
        home.file('a'),
        '--json',
        '--url',
        second.url,
      ]);
      expect([again.code, JSON.parse(again.stdout)]).toEqual([
        0,
        { accepted: 112, new: 0, duplicates: 112, bad: 0 },
      ]);
      expect(
        (await aep.call(['history', 'export', home.file('b'), '--force', '--url', second.url]))
          .code,
      ).toBe(0);
      expect(await treeOf(home.file('b'))).toEqual(tree);

      // Directly from the data folder: while a monitor runs, after a clean stop, and after a
      // kill.
      await first.process.stop();
      await second.process.stop('SIGKILL');
      for (const [from, to] of [
        ['one', 'c'],
        ['two', 'd'],
      ] as const) {
        expect(
          (await aep.call(['history', 'export', home.file(to), '--data', home.file(from)])).code,
        ).toBe(0);
        expect(await treeOf(home.file(to))).toEqual(tree);
      }
    },
  );
});
