import { type Capture, digest } from '@aepkit/envelope';
import { createRedactor } from '@aepkit/redaction';
import { describe, expect, it } from 'vitest';

import { adapter as definition } from '../../src/claude-code/index.js';

const SECRET = { command: 'DB_PASSWORD=731942 ./deploy.sh' };
const HARMLESS = { command: 'ls /home/kim' };
const LEVELS = ['metadata', 'redacted', 'full'] as const;

const createAdapter = (ceiling: Capture, names: readonly string[] = []) =>
  definition.create({ host: 'box', ceiling, redactor: createRedactor({ secretValues: names }) });

const hook = (name: string, members: object) => ({
  session_id: 's',
  hook_event_name: name,
  tool_name: 'Bash',
  ...members,
});

describe.each(LEVELS)('at the level %s', (level) => {
  const adapter = createAdapter(level);
  const recordOf = (name: string, members: object): string =>
    JSON.stringify(adapter.read(hook(name, members)));

  it.each(['PreToolUse', 'PermissionRequest', 'PostToolUse'])(
    '%s has the digest of an input only if that has no secret',
    (name) => {
      expect(recordOf(name, { tool_input: SECRET })).not.toContain(digest(SECRET));
      expect(recordOf(name, { tool_input: HARMLESS })).toContain(digest(HARMLESS));
    },
  );

  it('a result has a digest only if it has no secret, also in the part that is cut', () => {
    const hasDigest = (result: string): boolean =>
      recordOf('PostToolUse', { tool_input: HARMLESS, tool_response: result }).includes(
        digest(result),
      );
    const long = 'x '.repeat(200_000);
    expect([hasDigest('done'), hasDigest(long)]).toEqual([true, true]);
    expect([hasDigest('token=1234'), hasDigest(`${long}token=1234`)]).toEqual([false, false]);
  });

  it('a permission prompt belongs to its own call while a call without a digest runs', () => {
    const place = (name: string, members: object) =>
      adapter.place(adapter.read(hook(name, members))).map(({ event }) => event);
    const calls = [SECRET, HARMLESS].map(
      (input, id) => place('PreToolUse', { tool_input: input, tool_use_id: `c${id}` }).at(-1)?.id,
    );
    const causes = [HARMLESS, SECRET].map(
      (input) => place('PermissionRequest', { tool_input: input }).at(-1)?.cause,
    );
    expect(causes).toEqual(calls.toReversed());
  });
});

it('a monitor drops the digest of a record in which it finds a secret of its own list', () => {
  const input = { command: 'open blue-horse' };
  const record = createAdapter('redacted').read(hook('PreToolUse', { tool_input: input }));
  expect(JSON.stringify(record)).toContain(digest(input));
  for (const level of ['metadata', 'redacted'] as const) {
    const parsed = createAdapter(level, ['blue-horse']).parse(record);
    expect(JSON.stringify(parsed)).not.toContain(digest(input));
  }
});
