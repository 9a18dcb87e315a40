import { afterAll, expect, it } from 'vitest';

import { startLive } from '../support.js';

const SECRET = 'use([REDACTED:secret])';

const live = await startLive({ capture: 'full' });
afterAll(() => live.close());

async function handOff(prompt: string, agent = 'codex'): Promise<string> {
  const { hook, path } = await live.open();
  await hook('UserPromptSubmit', { prompt });
  return (await live.call<{ text: string }>(`GET ${path}/handoff?agent=${agent}`)).body.text;
}

it('an agent without an adapter can take over too', async () => {
  expect(await handOff('Make the order list work', 'homemade')).toContain('order list');
});

it.for([
  [['  a', '- b', '', `+ ${SECRET}`], 'line 9 is redacted'],
  [[`- ${SECRET}`, '+ a'], 'a redacted line'],
  [['  a', '… a gap', `+ ${SECRET}`], 'a redacted line'],
] as const)('a review that quotes %j is handed off with "%s"', async ([lines, expected]) => {
  const quote = lines.map((line) => `>     ${line}`.trimEnd()).join('\n');
  const text = await handOff(`1. a.ts, lines 7-9:\n${quote}\n\nWhy?`);
  expect(text).toContain(expected);
  expect(text).not.toContain('REDACTED');
});
