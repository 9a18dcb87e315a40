import { expect, it } from 'vitest';

import { startup as claude } from '../src/claude-code/index.js';
import { showsSession as showsCodex, startup as codex } from '../src/codex/index.js';
import type { Screen } from '../src/kit/index.js';
import { showsSession as showsOpenCode, startup as opencode } from '../src/opencode/index.js';

/** `|` is a visible cursor, `¦` a hidden one, and capitals are faint. */
function toScreen(...rows: string[]): Screen {
  const cursorLine = rows.findIndex((row) => /[|¦]/.test(row));
  const column = rows[cursorLine]?.indexOf('|') ?? -1;
  const lines = rows.map((row) =>
    Array.from(row.replace(/[|¦]/, ''), (char) => {
      return { char, appearance: /[A-Z]/.test(char) ? ('faint' as const) : ('plain' as const) };
    }),
  );
  return { lines, cursorLine, cursorColumn: column < 0 ? undefined : column };
}

const inBox = (line: string) => [' ┃', line, ' ┃', ' ┃  build', ' ╹▀▀▀▀▀▀▀▀▀▀▀▀▀▀▀▀'];

it.for([
  ['an empty input of Codex', codex, ['────', '› |ASK ANYTHING', '────', 'gpt · shop'], ''],
  ['the input of a Codex that is still loading', codex, ['› |ASK', '? for shortcuts'], undefined],
  ['a draft in Codex', codex, ['› one', '', '  two|'], 'one  two'],
  ['a choice of Codex', codex, ['  trust it?', '› 1. yes', '  2. no¦'], undefined],
  ['a login field of Codex', codex, ['  api key', '│ |'], undefined],
  ['an empty input of OpenCode', opencode, inBox(' ┃  |ASK ANYTHING'), ''],
  ['a draft beside the sidebar of OpenCode', opencode, inBox(' ┃  one|               cost'), 'one'],
  ['a long paste in OpenCode', opencode, inBox(' ┃  PASTED |'), 'PASTED'],
  ['a dialog on top of the input of OpenCode', opencode, inBox(' ┃      |SEARCH'), undefined],
  ['a dialog above the input of OpenCode', opencode, ['    |SEARCH', ...inBox(' ┃')], undefined],
  ['an input of Claude Code', claude, ['────────', '❯ |', '────────', '  ● main'], ''],
  ["a subagent's input", claude, ['────────', '❯ |', '────────', '  ◯ main'], undefined],
  ["a subagent's placeholder", claude, ['────────', '❯ |Message @a…', '────────'], undefined],
  ['a choice of Claude Code', claude, ['────────', ' trust it?', '¦❯ 1. yes'], undefined],
] as const)('reads %s', ([, { input }, rows, text]) => {
  expect(input.read(toScreen(...rows))).toBe(text);
});

it.for([
  ['Fix the cart | shop', showsCodex, true],
  ['⠋ Fix the cart | shop', showsCodex, true],
  ['[ ! ] Action Required | Fix the... | shop', showsCodex, true],
  ['Fix the cart again | shop', showsCodex, false],
  ['Fix the cart', showsCodex, false],
  [undefined, showsCodex, false],
  ['OC | Fix the cart', showsOpenCode, true],
  ['OC | Fix the …', showsOpenCode, true],
  ['OC | Fix the cart (fork #1)', showsOpenCode, false],
  ['OpenCode', showsOpenCode, false],
] as const)('tells from the title %j whether a session is shown', ([title, shows, isShown]) => {
  expect(shows({ ...toScreen('│ a table │', '› |'), title }, 'Fix the cart')).toBe(isShown);
});

it("doesn't trust the title of Codex beside a side chat", () => {
  const screen = { ...toScreen('   │ side chat', '›  │ › |', ''), title: 'Orders | shop' };
  expect(showsCodex(screen, 'Orders')).toBe(false);
});
