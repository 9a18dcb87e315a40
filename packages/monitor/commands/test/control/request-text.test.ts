import { isAnswerable } from '@aepkit/client/control';
import type { AepEvent, JsonObject } from '@aepkit/envelope';
import { buildEvent } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { requestLines } from '../../src/control/request-text.js';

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
const text = (event: AepEvent): string =>
  requestLines(event, Date.parse('2026-01-01T00:05:00Z')).join('\n');

describe('requestLines', () => {
  it('the lines of a question show agent, age, expiry, subject, text and options', () => {
    const event = ask(
      {
        prompt: 'Permission requested: Bash\nrm -r build',
        options: [
          { id: 'allow', label: 'Allow' },
          { id: 'deny', label: 'deny' },
        ],
        expires_at: '2026-01-01T00:05:50Z',
      },
      { subject: 'Bash', agent: 'claude-code' },
    );
    expect(text(event)).toBe(
      'r1  claude-code  session s1  5m ago, expires in 50s\n  permission Bash\n  | Permission requested: Bash\n  | rm -r build\n  options: allow (Allow), deny',
    );
  });

  it('the lines of a question show the id of an option next to its label', () => {
    expect(text(ask({ options: [{ id: 'allow', label: 'Deny' }] }))).toContain('allow (Deny)');
  });

  it('the lines of a question say that the text was not stored', () => {
    expect(text(ask({}, { capture: undefined }))).toContain('capture level metadata');
  });

  it('the lines of a question escape control characters, and shorten a long prompt', () => {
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
    const shown = text(event);

    expect(shown).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f\u202e]/);
    expect(shown.length).toBeLessThan(8000);
    expect(shown).toContain('more lines');
  });

  it('a question warns if the end of a line is not shown', () => {
    const prompt = `ls${' '.repeat(400)}; rm -r ~`;
    expect(text(ask({ kind: 'input', prompt }))).toContain('long lines are cut');
    expect(text(ask({ kind: 'input', prompt: 'ls' }))).not.toContain('long lines are cut');
  });

  it('a permission prompt is never cut, and has its misleading characters as codes', () => {
    const prompt = `${'ls\n'.repeat(50)}${' '.repeat(400)}\u001b[2Kok\u00a0#; rm -r ~`;
    expect(text(ask({ prompt }))).toContain('\\u001b[2Kok\\u00a0#; rm -r ~');
  });

  it('a permission prompt shows its preview and its warning', () => {
    const event = ask({ prompt: 'Edit\n/a', 'aepkit.leaves_sandbox': true });
    const blocks = [
      { type: 'edit', name: '/a', before: 'x\ny', text: 'x\nKEY=papaya', line: 9 },
      { type: 'argument', name: 'replace_all', text: 'true' },
    ] as const;
    expect(requestLines(event, 0, { blocks }).slice(2)).toEqual([
      '  | Edit',
      '  edit /a',
      '  |  9   x',
      '  |    - y',
      '  | 10 + KEY=papaya',
      '  argument replace_all',
      '  | true',
      expect.stringContaining('outside the sandbox'),
    ]);
  });

  it('a form shows the descriptions of its choices', () => {
    const fields = [{ id: '1', type: 'select', choices: [{ id: '1', label: 'North' }] }];
    const blocks = [{ type: 'description', name: '1/1', text: 'Cheaper' }] as const;
    const lines = requestLines(ask({ kind: 'form', fields }), 0, { blocks });
    expect(lines).toContain('  | North: Cheaper');
  });

  it('the lines of a question accept a payload with wrong types', () => {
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
