// Omitted calls give no Events, but have to teach exactly the secrets that storing them would.
import { readFileSync } from 'node:fs';

import { adapter as claudeCode } from '@aepkit/adapters/claude-code';
import type { AdapterDefinition } from '@aepkit/adapters/kit';
import { loadAgent } from '@aepkit/agents';
import { TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import { createRedactor, SessionSecrets } from '@aepkit/redaction';
import { ignoreErrors } from '@aepkit/utils';
import { expect, it } from 'vitest';

import { readCalls } from '../../../live/support.js';

const redactor = createRedactor();
const CONTROLS = { '⏎': '\n', '␍': '\r', '␉': '\t', '␛': '\u001b', '⟦': '', '⟧': '' };
const SAMPLES = { a: 'q7Gw2ZtK9vXb4LmR', x: '4f9a1c07e8b25d36', u: 'Q7GW2ZTK9VXB4LMR' };

/** Returns the examples with which `@aepkit/redaction` is tested. */
function readExamples(): string[] {
  const file = new URL('test/secret.txt', import.meta.resolve('@aepkit/redaction/package.json'));
  return readFileSync(file, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) =>
      line
        .replace(/[⏎␍␉␛⟦⟧]/g, (mark) => CONTROLS[mark as keyof typeof CONTROLS])
        .replace(/\{([axu])(\d+)\}/g, (_, kind: keyof typeof SAMPLES, length: string) =>
          ''.padEnd(Number(length), SAMPLES[kind]),
        ),
    );
}

/** Returns the secrets that omitting learns from some calls, after comparing them. */
function compareSecrets(definition: AdapterDefinition, payloads: readonly unknown[]): string[] {
  const learn = (omitsDetails: boolean): string[] => {
    const secrets = new SessionSecrets();
    const adapter = definition.create({ host: 'box', ceiling: 'redacted', redactor, secrets });
    for (const payload of payloads) adapter.read(payload, { omitsDetails });
    return secrets.entries().flatMap(([_session, values]) => values.sort());
  };
  const learned = learn(true);
  expect.soft(learned, JSON.stringify(payloads)).toEqual(learn(false));
  return learned;
}

const call = (name: string, input: object, end: object): object[] =>
  [{ hook_event_name: 'PreToolUse' }, { hook_event_name: 'PostToolUse', ...end }].map((hook) => ({
    session_id: 's',
    tool_use_id: 'call',
    tool_name: name,
    tool_input: input,
    ...hook,
  }));

it.for<[string, (text: string) => object[]]>([
  ['a command', (command) => call('Bash', { command }, { tool_response: { stdout: '' } })],
  ['a result', (stdout) => call('Bash', { command: 'ls' }, { tool_response: { stdout } })],
  ['an error', (error) => call('Bash', {}, { hook_event_name: 'PostToolUseFailure', error })],
  ['a file', (content) => call('Read', { file_path: 'a' }, { tool_response: { content } })],
  ['a new file', (content) => call('Write', { file_path: 'a', content }, { tool_response: {} })],
  ['.env', (content) => call('Write', { file_path: '.env', content }, { tool_response: {} })],
  [
    'an edit',
    (text) =>
      call('Edit', { file_path: 'a', old_string: text, new_string: 'b' }, { tool_response: {} }),
  ],
])('omitting learns the same secrets from each example in %s', ([, toCalls]) => {
  const learned = readExamples().flatMap((text) => compareSecrets(claudeCode, toCalls(text)));
  expect(learned.length).toBeGreaterThan(100);
});

it.for([...TRANSCRIPT_FORMATS.keys()])(
  'omitting learns the same secrets from the recorded calls of %s',
  async (agent) => {
    const { adapter } = await loadAgent(agent);
    let count = 0;
    // Each text gets a secret of its own, in a form that skimming misses.
    const plant = (_name: string, value: unknown): unknown =>
      typeof value === 'string' && /\s/.test(value)
        ? `${value}\nredis-cli -a Zq8xT3vL${(count += 1)}`
        : value;
    const calls = readCalls(agent).filter(({ payload }) =>
      ignoreErrors(() => adapter.describe(payload)),
    );
    const learned = calls.flatMap(({ payload }) =>
      compareSecrets(adapter, [JSON.parse(JSON.stringify(payload), plant)]),
    );
    expect(learned).not.toEqual([]);
  },
);
