// @vitest-environment happy-dom
import { ANONYMOUS } from '@aepkit/access/principal';
import { GUARDRAIL_SUBJECT } from '@aepkit/activity';
import { ALWAYS_ALLOW, formatRule, LEAVES_SANDBOX, type Preview } from '@aepkit/preview';
import { SHOWN_IN } from '@aepkit/taxonomy';
import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { fireEvent, screen } from '@testing-library/dom';
import { describe, expect, vi } from 'vitest';

import { now, type Question, questions, sessions, settled } from '../../src/live.js';
import { Requests } from '../../src/requests.js';
import { hasKey } from './support/browser-key.js';
import { ALLOW_OR_DENY, buildQuestion, buildSession, NOW } from './support/builders.js';
import {
  alertText,
  click,
  disconnect,
  enabledButtons,
  type FakeCollector,
  it,
  pageText,
  settle,
  show,
  type,
} from './support/fixtures.js';

skipUnless(hasChromium, NO_CHROMIUM);

vi.mock('../../src/browser-key.js', () => import('./support/browser-key.js'));

const DECIDE = 'POST /api/sessions/{sessionId}/requests/{event}/decision';
const PREVIEW = 'GET /api/preview';
const DENY_ONLY = ['Deny', 'Deny, and say why'];
const RULE = { patterns: ['Bash(make *)'], scope: 'in this project' };
/** The list ignores clicks for this long after it has changed. */
const GUARD_MS = 500;

function buildPreview(text = 'make', overrides: Partial<Preview> = {}): { preview: Preview } {
  return { preview: { blocks: [{ type: 'command', name: '', text }], ...overrides } };
}

/** Returns a request from a hook that offers a rule. `shownIn` says where its whole input is. */
function offeringRule(shownIn = 'preview'): Partial<Question> {
  const options = [...ALLOW_OR_DENY, { id: ALWAYS_ALLOW, label: formatRule(RULE) }];
  return { question: { prompt: 'make', options, [SHOWN_IN]: shownIn } };
}

function withFields(...fields: object[]): Partial<Question> {
  return { kind: 'form', command: null, question: { prompt: 'Which?', fields } };
}

async function ask(...overrides: Partial<Question>[]): Promise<void> {
  questions.value = overrides.map(buildQuestion);
  await show(Requests, {});
  await settle(GUARD_MS);
}

function decisions({ writes }: FakeCollector): unknown[] {
  return writes.map(([, input]) => (input as { body: { decision: unknown } }).body.decision);
}

describe('a permission request', () => {
  it.for([
    ['Allow', 'allow'],
    ['Deny', 'deny'],
  ] as const)('%s decides the request of its own card', async ([label, option], { collector }) => {
    await ask({ sessionId: 1, event: 'one' }, { sessionId: 2, event: 'two' });
    await click(screen.getAllByRole('button', { name: label })[1]!);
    expect(collector.writes).toEqual([
      [DECIDE, { sessionId: 2, event: 'two', body: { decision: { option } } }],
    ]);
  });

  it.for([
    ['Not today', { option: 'deny', text: 'Not today' }],
    ['', { option: 'deny' }],
  ] as const)(
    'a denial with the reason "%s" sends %j',
    async ([reason, decision], { collector }) => {
      await ask({});
      await click('Deny, and say why');
      await click('Back');
      await click('Deny, and say why');
      await type('Reason for the agent', reason);
      await click('Deny');
      expect(decisions(collector)).toEqual([decision]);
    },
  );

  it('a second click before the request is settled sends nothing', async ({ collector }) => {
    await ask({});
    await click('Deny');
    await click('Allow');
    expect(decisions(collector)).toEqual([{ option: 'deny' }]);
  });

  it('a refused decision says why, and another can be sent', async ({ collector }) => {
    collector.refuse(DECIDE, 'the agent is gone');
    await ask({});
    await click('Allow');
    expect(alertText()).toMatch(/^The agent is gone/);
    await click('Deny');
    expect(decisions(collector)).toEqual([{ option: 'allow' }, { option: 'deny' }]);
  });

  it('a click is ignored for a moment after another card has arrived', async ({ collector }) => {
    await ask({});
    questions.value = [buildQuestion({ event: 'new', question: {} }), ...questions.value];
    await settle();
    await click('Allow');
    expect(collector.writes).toEqual([]);
    await settle(GUARD_MS);
    await click('Allow');
    expect(collector.writes).toHaveLength(1);
  });

  it('the view of a session shows only its own requests', async () => {
    questions.value = [
      buildQuestion({ sessionId: 1, command: 'mine' }),
      buildQuestion({ sessionId: 2, command: 'theirs' }),
    ];
    await show(Requests, { sessionId: 1 });
    expect([pageText().includes('mine'), pageText().includes('theirs')]).toEqual([true, false]);
  });

  it.for([
    ['only its terminal can decide it', { respondVia: 'terminal' }],
    ['nothing of its text was stored', { text: null, question: { options: ALLOW_OR_DENY } }],
    ['it has no options', { question: { prompt: 'make' } }],
  ] as const)('a request has no buttons if %s', async ([, question]) => {
    await ask(question);
    expect([screen.getAllByRole('article').length, enabledButtons()]).toEqual([1, []]);
  });

  it('a browser without a key cannot decide', async () => {
    hasKey.value = false;
    await ask({});
    expect(pageText()).toContain('may look, not answer');
    expect(enabledButtons()).toEqual([]);
  });

  it('a disconnected page cannot decide', async () => {
    await ask({});
    await disconnect();
    expect(enabledButtons()).toEqual([]);
  });

  it('a plan can be approved, or sent back with a comment', async ({ collector }) => {
    collector.respond(
      PREVIEW,
      buildPreview('', { blocks: [{ type: 'plan', name: '', text: 'Rest' }] }),
    );
    await ask({});
    expect(enabledButtons()).toEqual(['Approve', 'Ask for changes']);
    await click('Approve');
    expect(decisions(collector)).toEqual([{ option: 'allow' }]);
  });

  it('a card warns about a call that leaves the sandbox, and about a sender without a key', async () => {
    await ask({});
    expect(pageText()).not.toMatch(/sandbox|without a key/);
    sessions.value = new Map([[1, buildSession({ sender: ANONYMOUS })]]);
    await ask({ question: { prompt: 'make', [LEAVES_SANDBOX]: true } });
    expect(pageText()).toMatch(/without a key.*sandbox/);
  });
});

describe('nobody allows what they cannot see', () => {
  it("a card shows the real text of a program's redacted question", async ({ collector }) => {
    const request = { prompt: 'Refund kim@example.com?' };
    collector.respond(PREVIEW, buildPreview('', { blocks: [], request }));
    await ask({ ...offeringRule(), command: 'Refund [REDACTED:email]?' });
    expect(pageText()).toContain(request.prompt);
    expect(pageText()).not.toContain('REDACTED');
    expect(enabledButtons()).toContain('Allow');
  });

  it('a browser that cannot decide does not ask for the preview', async ({ collector }) => {
    const respond = vi.fn(() => buildPreview());
    collector.respond(PREVIEW, respond);
    await ask({ respondVia: 'terminal' });
    expect(respond).not.toHaveBeenCalled();
  });

  it.for([
    ['the command was not stored', { ...offeringRule('prompt'), command: null }, buildPreview()],
    ['a part is hidden', offeringRule('terminal'), buildPreview()],
    ['the preview has not loaded yet', offeringRule(), new Promise(() => undefined)],
    ['the collector has no preview', offeringRule(), { preview: null }],
    ['the call is too large', offeringRule(), buildPreview('make', { obstacle: 'too-large' })],
  ] as const)(
    'a request can only be denied if %s',
    async ([, question, preview], { collector }) => {
      collector.respond(PREVIEW, preview);
      await ask(question);
      expect(enabledButtons()).toEqual(DENY_ONLY);
    },
  );

  it.for([
    ['13 lines', `${'make\n'.repeat(12)}rm`],
    ['601 characters', `${'x'.repeat(599)}rm`],
  ] as const)(
    'a command of %s can be allowed only after its end was shown',
    async ([, command], { collector }) => {
      collector.respond(PREVIEW, buildPreview(command));
      await ask(offeringRule());
      expect(enabledButtons().slice(1)).toEqual(['Show the rest', 'Deny']);
      await click('Show the rest');
      expect(pageText()).toContain('rm');
      expect(enabledButtons()).toEqual(['Allow', ...DENY_ONLY, 'Always allow Bash(make *)']);
      expect(collector.writes).toEqual([]);
    },
  );

  it('a deleted file beyond the visible part counts as hidden', async ({ collector }) => {
    const blocks = Array.from({ length: 13 }, (_, index) => ({
      type: 'delete' as const,
      name: `${index}.txt`,
      text: '',
    }));
    collector.respond(PREVIEW, buildPreview('', { blocks }));
    await ask(offeringRule());
    expect(enabledButtons()).toEqual(['1 more line', 'Show the rest', 'Deny']);
  });

  it('a card asks again for a missing preview, and keeps the first one that it gets', async ({
    collector,
  }) => {
    collector.respond(PREVIEW, { preview: null });
    await ask(offeringRule());
    for (const command of ['make first', 'make second']) {
      collector.respond(PREVIEW, buildPreview(command));
      now.value += 3000;
      await settle();
    }
    expect(pageText()).toContain('make first');
    expect(enabledButtons()).toContain('Allow');
  });
});

describe('Always allow', () => {
  it('Always allow shows the whole rule and its scope, and sends its own option', async ({
    collector,
  }) => {
    collector.respond(PREVIEW, buildPreview());
    await ask(offeringRule());
    expect(pageText()).toContain('That applies in this project. A * stands for any text.');
    await click('Always allow Bash(make *)');
    expect(decisions(collector)).toEqual([{ option: ALWAYS_ALLOW }]);
  });

  it('Always allow is not offered by a collector that lacks the preview', async ({ collector }) => {
    collector.respond(PREVIEW, { preview: null });
    await ask(offeringRule('prompt'));
    expect(enabledButtons()).toEqual(['Allow', ...DENY_ONLY]);
  });
});

describe('a form', () => {
  const choices = ['a', 'b', 'c'].map((id) => ({ id, label: id }));

  it('a form sends checkboxes as booleans and lists, and leaves out empty fields', async ({
    collector,
  }) => {
    await ask(
      withFields(
        { id: 'yes', type: 'boolean' },
        { id: 'no', type: 'boolean' },
        { id: 'some', multi: true, choices },
        { id: 'empty' },
      ),
    );
    for (const name of ['Yes', 'a', 'c']) {
      await click(screen.getAllByRole('checkbox', { name })[0]!);
    }
    await click('Answer');
    expect(decisions(collector)).toEqual([{ values: { yes: true, no: false, some: ['a', 'c'] } }]);
  });

  it('free text wins over a choice', async ({ collector }) => {
    await ask(withFields({ id: 'pick', other: true, choices }));
    await click(screen.getByRole('radio', { name: 'a' }));
    await type(/something else/, 'neither');
    await click('Answer');
    expect(decisions(collector)).toEqual([{ values: { pick: 'neither' } }]);
  });
});

describe('a pause by aepkit', () => {
  const pausedBy = (reason: object, ...ids: string[]): Partial<Question> => ({
    kind: 'other',
    question: { prompt: 'Go on?', [GUARDRAIL_SUBJECT]: reason, options: ids.map((id) => ({ id })) },
  });
  const COST = { rule: 'turn-cost', usd: 5, next: 10 };

  it.for([
    ['Continue, up to $10', 'go-on'],
    ['Stop', 'stop'],
  ] as const)('"%s" sends %s', async ([label, option], { collector }) => {
    await ask(pausedBy(COST, 'go-on', 'stop'));
    expect(pageText()).toContain('If nobody answers, it stops');
    await click(label);
    expect(decisions(collector)).toEqual([{ option }]);
  });

  it('an agent that cannot be stopped gets "Deny this call" instead', async () => {
    await ask(pausedBy({ rule: 'failures', times: 3, next: 6 }, 'go-on', 'deny-call'));
    expect(enabledButtons()).toEqual(['Continue', 'Deny this call']);
    expect(pageText()).toContain('If nobody answers, the call is denied');
  });

  it('a pause cannot be decided without a key, or without a connection', async () => {
    hasKey.value = false;
    await ask(pausedBy(COST, 'go-on', 'stop'));
    expect(enabledButtons()).toEqual([]);
    hasKey.value = true;
    await disconnect();
    expect(enabledButtons()).toEqual([]);
  });

  it('a permission request cannot pass itself off as a pause', async () => {
    await ask({ ...pausedBy(COST, 'go-on'), kind: 'permission', command: 'rm -r work' });
    expect(pageText()).toContain('rm -r work');
    expect(pageText()).not.toContain('paused by aepkit');
  });
});

describe('the result', () => {
  const decided = (decision: string, more: Partial<Question> = {}): Partial<Question> => ({
    outcome: 'answered',
    decision,
    decidedVia: 'control',
    ...more,
  });

  it.for([
    ['Allowed elsewhere', decided('allow')],
    ['Denied elsewhere', decided('deny')],
    ['Denied elsewhere', decided('deny-call')],
    ['Resumed elsewhere', decided('go-on')],
    ['The agent got the rule', decided(ALWAYS_ALLOW)],
    ['Allowed in the terminal', decided('allow', { decidedVia: 'oob' })],
    ['Denied in the terminal', decided('deny', { decidedBy: 'aep-cli' })],
    ['Allowed from a notification', decided('allow', { decidedBy: 'aepkit-notification' })],
    ['Deny sent', decided('deny', { outcome: 'sent' })],
    ['Always allow not confirmed', decided(ALWAYS_ALLOW, { outcome: 'unconfirmed' })],
    ['Nobody answered in time', { outcome: 'expired' }],
    ['No longer asked', { outcome: 'dismissed' }],
  ] as const)('a card under the pointer says "%s" for %j', async ([text, end]) => {
    await ask({});
    fireEvent.pointerMove(screen.getByRole('article'));
    await settle();
    settled.value = [buildQuestion({ event: 'other' }), buildQuestion({ ...end, settledAt: NOW })];
    questions.value = [];
    await settle();
    expect(pageText()).toContain(text);
    expect(pageText().includes('got the rule')).toBe(text.includes('got the rule'));
    expect(enabledButtons()).toEqual([]);
  });
});
