import { isAnswerable } from '@aepkit/client/control';
import type { AepEvent, JsonObject } from '@aepkit/envelope';
import { buildEvent } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { type Card, formatAnswerCommand, requestLines } from '../../src/control/request-text.js';

const ask = (data: JsonObject, over: Readonly<Record<string, unknown>> = {}): AepEvent =>
  buildEvent({
    type: 'attention.requested',
    id: 'r1',
    session: 's1',
    time: '2026-01-01T00:00:00Z',
    capture: 'redacted',
    data: { kind: 'permission', prompt: 'p', ...data },
    ...over,
  });
const CARD: Card = {
  title: 'Add coupons',
  origin: ['shop', 'feat/coupons'],
  agent: 'Claude Code',
  position: '1 of 2',
  width: 40,
  now: Date.parse('2026-01-01T00:05:00Z'),
};
const text = (event: AepEvent, more: Partial<Card> = {}): string =>
  requestLines(event, { ...CARD, ...more }).join('\n');

describe('requestLines', () => {
  it('a card says who asks, where, and for what', () => {
    const prompt = 'Permission requested: Bash — clear old output\nrm -r build';
    expect(text(ask({ prompt }, { subject: 'Bash' }), { lastCommand: 'npm test (2 failed)' })).toBe(
      [
        'Add coupons           1 of 2 · waiting 5m',
        'shop · feat/coupons · Claude Code wants to run a command',
        '',
        '  rm -r build',
        '',
        "Agent's reason: clear old output",
        '',
        'Last command: npm test (2 failed)',
      ].join('\n'),
    );
  });

  it('a deadline replaces the waiting time', () => {
    expect(text(ask({ expires_at: '2026-01-01T00:05:50Z' }))).toContain('1 of 2 · 50s left\n');
  });

  it('a card keeps a heading that names another tool than the request', () => {
    const prompt = 'Permission requested: Bash\nrm -r build';
    expect(text(ask({ prompt }, { subject: 'Read' }))).toContain('  Permission requested: Bash\n');
  });

  it("an agent's lines are indented, so they can't pass for the prompt", () => {
    const prompt = 'ls\nAllow this command? [y] allow';
    expect(text(ask({ prompt }))).not.toMatch(/^Allow/m);
  });

  it('a card warns if empty lines push the command off the screen', () => {
    expect(text(ask({ prompt: `rm -r ~${'\n'.repeat(30)}ls` }))).toContain('has 31 lines');
  });

  it("a guardrail's card shows the error that repeats", () => {
    const brake = { rule: 'failures', tool: 'Bash', times: 5, next: 10 };
    const event = ask({ kind: 'other', brake }, { subject: 'brake' });
    expect(text(event, { lastFailure: ['npm run e2e', 'ECONNREFUSED'] })).toContain(
      'paused by a guardrail\n\n  The same Bash call failed 5 times.\n  npm run e2e\n  ECONNREFUSED',
    );
  });

  it('a list shows the id of an option next to its label', () => {
    const event = ask({ options: [{ id: 'allow', label: 'Deny' }] });
    expect(formatAnswerCommand(event)).toContain('allow (Deny)');
  });

  it('a card says that the text was not stored', () => {
    expect(text(ask({}, { capture: undefined }))).toContain('capture level metadata');
  });

  it('a card escapes control characters, and shortens a long prompt', () => {
    const hostile = '\u001b]0;x\u0007\u001b[2J\u202eevil';
    const event = ask(
      {
        kind: 'input',
        prompt: `${hostile}\n`.repeat(500),
        options: [{ id: hostile, label: hostile }],
        fields: [{ id: hostile, type: hostile }],
        context: { [hostile]: 'y'.repeat(5000) },
      },
      { subject: hostile, agent: hostile },
    );
    const shown = text(event, { title: hostile, agent: hostile, origin: [hostile] });

    expect(shown).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f\u202e]/);
    expect(shown.length).toBeLessThan(8000);
    expect(shown).toContain('more lines');
  });

  it('a card warns if the end of a line is not shown', () => {
    const prompt = `ls${' '.repeat(400)}; rm -r ~`;
    expect(text(ask({ kind: 'input', prompt }))).toContain('Long lines are cut');
    expect(text(ask({ kind: 'input', prompt: 'ls' }))).not.toContain('Long lines are cut');
  });

  it('a permission prompt is never cut, and has its misleading characters as codes', () => {
    const prompt = `${'ls\n'.repeat(50)}${' '.repeat(400)}\u001b[2Kok\u00a0#; rm -r ~`;
    expect(text(ask({ prompt }))).toContain('\\u001b[2Kok\\u00a0#; rm -r ~');
  });

  it('a card keeps right-to-left words in order, even on a line without anything else', () => {
    const [alef, bet] = ['\u05d0', '\u05d1'];
    const command = `cp \\\n${alef} ${bet}`;
    const inOrder = `  \u200e${alef}\u200e \u200e${bet}\u200e`;
    expect(text(ask({ prompt: command }))).toContain(inOrder);
    for (const type of ['command', 'argument', 'plan'] as const) {
      const preview = { blocks: [{ type, name: 'script', text: command }] };
      expect(text(ask({}), { preview }).includes(inOrder), type).toBe(type !== 'plan');
    }
    expect(text(ask({ prompt: `${alef} ${bet}?` }))).toContain(`  ${alef} ${bet}?`);
  });

  it('a permission prompt shows its preview and its warning', () => {
    const data = { prompt: 'Permission requested: Edit\n/shop/a', 'aepkit.leaves_sandbox': true };
    const blocks = [
      {
        type: 'edit',
        name: 'a',
        before: 'y',
        text: 'KEY=papaya',
        excerpts: [{ line: 9, before: 'x\ny', after: 'x\nKEY=papaya' }],
      },
      { type: 'argument', name: 'replace_all', text: 'true' },
    ] as const;
    const lines = requestLines(ask(data, { subject: 'Edit' }), { ...CARD, preview: { blocks } });
    expect(lines.slice(1)).toEqual([
      'shop · feat/coupons · Claude Code wants to edit a',
      '',
      '   9   x',
      '     - y',
      '  10 + KEY=papaya',
      'Argument replace_all',
      '  true',
      '',
      expect.stringContaining('outside the sandbox'),
    ]);
  });

  it('a patch names each file', () => {
    const blocks = [
      { type: 'create', name: 'a', text: 'x' },
      { type: 'delete', name: '/shop-old/b', text: '' },
    ] as const;
    expect(text(ask({}), { preview: { blocks } })).toContain(
      'Create a\n  1 + x\nDelete /shop-old/b',
    );
  });

  it('a form shows the descriptions of its choices', () => {
    const fields = [{ id: '1', type: 'select', choices: [{ id: '1', label: 'North' }] }];
    const blocks = [{ type: 'description', name: '1/1', text: 'Cheaper' }] as const;
    const lines = requestLines(ask({ kind: 'form', fields }), { ...CARD, preview: { blocks } });
    expect(lines).toContain('    - North: Cheaper');
  });

  it('a card accepts a payload with wrong types', () => {
    for (const data of [
      { options: 1 },
      { options: [null, 'x', {}] },
      { fields: [null, { id: 1 }] },
      { prompt: 7 },
      { context: null },
      { expires_at: 'soon' },
    ] as never[]) {
      const event = ask({});
      Object.assign(event, { data });
      expect(() => [text(event), isAnswerable(event)]).not.toThrow();
    }
  });
});

it.each([
  [{ options: ['allow', 'deny'].map((id) => ({ id, label: id })) }, 'aep inbox allow|deny r1'],
  [{ kind: 'input' }, 'aep inbox answer r1 --text TEXT'],
])('a script answers %j with %s', (data, command) => {
  expect(formatAnswerCommand(ask(data))).toBe(command);
});

it("a form's card leaves out a prompt that only says that the agent asks", () => {
  const form = ask({ kind: 'form', prompt: 'bot asks 1 question' }, { agent: 'bot' });
  expect(text(form)).not.toContain('asks 1 question');
});
