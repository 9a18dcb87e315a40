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

const QUESTION = 'Should I push, or wait for your review?';
const LOG = 'at build (scripts/build.js:10:5)\n'.repeat(100);

/** Returns the lines that quote a prompt in its handoff. */
async function quoteRequest(prompt: string): Promise<string[]> {
  const [, section = ''] = (await handOff(prompt)).split('\n\n');
  return section.split('\n').slice(1);
}

it.for([
  ['many lines', `It fails.\n${LOG}${QUESTION}`],
  ['one paragraph', `It fails. ${'And it fails again. '.repeat(200)}${QUESTION}`],
  ['no spaces', `It fails. ${'😀'.repeat(3000)}\n${QUESTION}`],
] as const)('a long message with %s loses its middle, and stays quoted', async ([, prompt]) => {
  const lines = await quoteRequest(prompt);
  expect(lines.filter((line) => !line.startsWith('> ') || !line.isWellFormed())).toEqual([]);
  expect(lines.join('\n').length).toBeLessThan(2100);
  expect(lines.join(' ').replaceAll('> ', '')).toMatch(/^It fails\..* \[…\] .*your review\?$/);
});

it.for([
  [
    'starts before the cut',
    `\`\`\`\n${LOG}\`\`\`\n${'More.\n'.repeat(300)}`,
    ['```', '```', '[…]'],
  ],
  ['ends after the cut', `${'More.\n'.repeat(300)}\`\`\`\n${LOG}\`\`\``, ['[…]', '```', '```']],
  ['spans the cut', `\`\`\`sh\n${LOG}\`\`\``, ['```sh', '```', '[…]', '```', '```']],
] as const)('a code block that %s stays closed', async ([, text, expected]) => {
  const lines = await quoteRequest(`${text}\n${QUESTION}`);
  expect(lines.map((line) => line.slice(2)).filter((line) => /^[`[]/.test(line))).toEqual(expected);
});

it('a message that fits is quoted whole', async () => {
  expect(await quoteRequest(`It fails.\n${QUESTION}`)).toEqual(['> It fails.', `> ${QUESTION}`]);
});

it.for([
  ['words', `${'It fails again. '.repeat(5000)}${QUESTION}`, /your review\?$/],
  ['emoji', '😀'.repeat(3000), /\[…\]\n> (?:😀){300}$/],
] as const)('a very long answer of %s keeps its end', async ([, answer, ending]) => {
  const { hook, path } = await live.open();
  await hook('UserPromptSubmit', { prompt: 'Fix it' });
  await hook('Stop', { last_assistant_message: answer });
  const { text } = (await live.call<{ text: string }>(`GET ${path}/handoff?agent=codex`)).body;
  expect(text.length).toBeLessThan(2000);
  expect(text.split('\n\n').findLast((block) => block.includes('\n> '))).toMatch(ending);
});
