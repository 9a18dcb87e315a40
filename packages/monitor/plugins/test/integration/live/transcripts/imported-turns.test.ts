import { expect, it } from 'vitest';

import {
  importAndShow,
  readItems,
  runImport,
  show,
  useImports,
  write,
} from '../../../live/transcripts/imported-home.js';
import { claude, newId, pi } from '../../../live/transcripts/transcript-lines.js';

useImports();

const text = (words: string) => [{ type: 'text', text: words }];

it('two sessions that share a prompt id both keep their end, once', async () => {
  const [planning, working, promptId] = [claude(), claude(), newId()];
  write(
    planning.file,
    planning.user(0, 'Plan the rounding', { promptId }),
    planning.call(1),
    planning.user(3, text('[Request interrupted by user for tool use]')),
  );
  await runImport();
  const lines = [
    working.user(9, 'Implement the following plan:\n\n# Round', { promptId }),
    working.answer(10),
  ];
  write(working.file, lines);
  const shown = await importAndShow(working);
  expect(shown).toMatchObject({ outcome: 'done', turns: [{ answer: 'Done.' }] });
  expect(await show(planning)).toMatchObject({ outcome: 'stopped' });

  write(working.file.replace('-shop/', '-copy/'), lines);
  expect(await importAndShow(working)).toMatchObject({ turns: shown.turns, inputTokens: 100 });
});

it.each([':', ' while you were working:'])(
  "what follows 'Another Claude session sent a message%s' isn't the person's prompt",
  async (ending) => {
    const s = claude();
    const message =
      '<teammate-message teammate_id="a" summary="Found a bug">\nIn cart.ts\n</teammate-message>';
    write(
      s.file,
      s.user(0, 'Review the cart'),
      s.answer(1),
      s.user(
        5,
        `Another Claude session sent a message${ending}\n${message}\n\nThis is not from your user.`,
      ),
      s.answer(6),
    );
    await runImport();
    expect(await readItems(s)).toContain('notice: Message from another session: Found a bug');
  },
);

it("a session of pi that starts with a skill has the person's words in its title", async () => {
  const s = pi();
  const content = '<skill name="tidy" location="/a">\nBe neat.\n</skill>\n\nRound the totals';
  write(s.file, s.header, s.message(0, { role: 'user', content }), s.turn(0).slice(1));
  expect(await importAndShow(s)).toMatchObject({ name: '/skill:tidy Round the totals' });
});

it("a Claude Code session's title has the words on the line after a slash command", async () => {
  const s = claude();
  write(s.file, s.user(0, '/tidy\nRound the totals'), s.answer(1));
  expect(await importAndShow(s)).toMatchObject({ name: '/tidy Round the totals' });
});
