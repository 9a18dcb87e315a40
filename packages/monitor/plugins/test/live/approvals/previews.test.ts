// Nobody allows what they cannot see.
import type { Principal } from '@aepkit/access';
import { adapter as claudeCode } from '@aepkit/adapters/claude-code';
import type { Capture } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import { checkAllow, checkRule } from '../../../src/live/approvals/allow-rights.js';

const PERSON: Principal = { name: 'person', scopes: new Set(['control']), authenticated: true };
const WITHOUT_PREVIEW: Partial<Principal>[] = [
  { ceiling: 'redacted' },
  { only: { agent: ['claude-code'] } },
  { only: { session: ['s'] } },
];
const TOO_LARGE = { command: 'ls;'.repeat(200_000) };
const RULE = {
  type: 'addRules',
  behavior: 'allow',
  destination: 'localSettings',
  rules: [{ toolName: 'Bash', ruleContent: 'npm run *' }],
};

function ask(tool_name: string, tool_input: object, members: object = {}, ceiling?: Capture) {
  const adapter = claudeCode.create({ host: 'box', ceiling });
  const call = { session_id: 's', hook_event_name: 'PermissionRequest', tool_name, tool_input };
  const record = adapter.read({ ...call, ...members }, { isWaiting: true });
  return { request: adapter.place(record).at(-1)!.event, preview: record.preview! };
}

it.for(WITHOUT_PREVIEW)('a caller with %j can allow only what the Event shows', (limits) => {
  const caller = { ...PERSON, ...limits };
  const command = ask('Bash', { command: 'npm run deploy' }, { permission_suggestions: [RULE] });
  const write = ask('Write', { file_path: '/new.txt', content: 'papaya' });
  const redacted = ask('Bash', { command: 'TOKEN=papaya42 make' });
  expect(checkAllow(command.request, caller)).toBeUndefined();
  expect(checkAllow(write.request, caller)).toBeDefined();
  expect(checkAllow(redacted.request, caller)).toBeDefined();
  expect(checkRule(command.request, caller)).toContain("the rule isn't shown");

  expect(checkAllow(write.request, PERSON)).toBeUndefined();
  expect(checkAllow(redacted.request, PERSON)).toBeUndefined();
  expect(checkRule(command.request, PERSON)).toBeUndefined();
});

it('nobody can allow a call that is too large to show, or a request without text', () => {
  const hidden = ask('Bash', TOO_LARGE);
  const bare = (['metadata', 'none'] as const).map((level) =>
    ask('Bash', { command: 'ls' }, {}, level),
  );
  for (const { request } of [hidden, ...bare]) {
    expect(checkAllow(request, PERSON)).toContain('terminal');
  }
});

it('"Always allow" needs a rule in the request, and a call that could be allowed once', () => {
  expect(checkRule(ask('Bash', { command: 'ls' }).request, PERSON)).toBeDefined();
  const { request } = ask('Bash', { command: 'npm run a' }, { permission_suggestions: [RULE] });
  const hidden = ask('Bash', TOO_LARGE).request;
  const data = { ...hidden.data, options: request.data?.options ?? [] };
  expect(checkRule({ ...request, data }, PERSON)).toContain('terminal');
});
