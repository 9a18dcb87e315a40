// @vitest-environment happy-dom
import { ANONYMOUS } from '@aepkit/access/internal/principal';
import { GUARDRAIL_SUBJECT } from '@aepkit/model/activity';
import {
  ACCEPT_EDITS,
  ALWAYS_ALLOW,
  formatRule,
  LEAVES_SANDBOX,
  type Preview,
  type Rule,
} from '@aepkit/model/preview';
import { SHOWN_IN } from '@aepkit/taxonomy/internal';
import { screen } from '@testing-library/dom';
import { h } from 'preact';
import { describe, expect, vi } from 'vitest';

import {
  agents,
  now,
  openRequests,
  sentRequests,
  type SessionRequest,
  sessions,
  settledRequests,
} from '../../src/data/live.js';
import { currentUrl, navigate } from '../../src/lib/route.js';
import { focusOldest, useSlots } from '../../src/requests/queue-state.js';
import { Queue } from '../../src/views/now/queue.js';
import {
  ALLOW_OR_DENY,
  buildAgent,
  buildRequest,
  buildSession,
  nextAsker,
  NOW,
} from './support/builders.js';
import {
  alertText,
  click,
  disconnect,
  enabledButtons,
  type FakeMonitor,
  isPaired,
  it,
  pageText,
  settle,
  show,
  type,
} from './support/fixtures.js';

const DECIDE = 'POST /api/sessions/{sessionId}/requests/{event}/decision';
const PREVIEW = 'GET /api/preview';
const DENY_ONLY = ['Deny', 'Deny with a note'];
const RULE = { patterns: ['Bash(make *)'], scope: 'in this project' };
/** The list ignores clicks for this long after it has changed. */
const GUARD_MS = 500;

let asker: number;
it.beforeEach(() => {
  asker = nextAsker();
});

function Requests({ sessionId }: { sessionId?: number }) {
  return h(Queue, { slots: useSlots(sessionId) });
}

function buildPreview(text = 'make', overrides: Partial<Preview> = {}): { preview: Preview } {
  return { preview: { blocks: [{ type: 'command', name: '', text }], ...overrides } };
}

/** Returns a request from a hook that offers a rule. `shownIn` says where its whole input is. */
function offeringRule(shownIn = 'preview', rule: Rule = RULE): Partial<SessionRequest> {
  const options = [...ALLOW_OR_DENY, { id: ALWAYS_ALLOW, label: formatRule(rule) }];
  return { payload: { prompt: 'make', options, [SHOWN_IN]: shownIn } };
}

function withFields(...fields: object[]): Partial<SessionRequest> {
  return { kind: 'form', command: null, payload: { prompt: 'Which?', fields } };
}

async function ask(...overrides: Partial<SessionRequest>[]): Promise<void> {
  openRequests.value = overrides.map(buildRequest);
  await show(Requests, {});
  await settle(GUARD_MS);
}

/** Clicks a button that leads to other buttons, and waits until those take clicks. */
async function step(label: string | RegExp): Promise<void> {
  await click(label);
  await settle(GUARD_MS);
}

function decisions({ writes }: FakeMonitor): unknown[] {
  return writes.map(([, input]) => (input as { body: { decision: unknown } }).body.decision);
}

describe('a permission request', () => {
  it.for([
    ['https://\u0430pple.example', 1],
    ['https://apple.example', 0],
  ] as const)('for %s has %i marked characters in its heading', async ([url, count]) => {
    await ask({ tool: 'WebFetch', text: url, command: url });
    const heading = screen.getByText('Wants to open').parentElement;
    expect(heading?.querySelectorAll('.suspicious')).toHaveLength(count);
  });

  it.for([
    ['Allow', 'allow'],
    ['Deny', 'deny'],
  ] as const)('%s decides the request of its own card', async ([label, option], { monitor }) => {
    await ask({ event: 'one' }, { event: 'two' });
    expect(enabledButtons()).toEqual(['Allow', ...DENY_ONLY, 'Answer']);
    await click('Answer');
    await settle(GUARD_MS);
    await click(screen.getAllByRole('button', { name: label })[1]!);
    expect(monitor.writes).toEqual([
      [DECIDE, { sessionId: asker, event: 'two', body: { decision: { option } } }],
    ]);
  });

  it.for([
    ['Not today', { option: 'deny', text: 'Not today' }],
    ['', { option: 'deny' }],
  ] as const)('a denial with the reason "%s" sends %j', async ([reason, decision], { monitor }) => {
    await ask({});
    for (const label of ['Deny with a note', 'Back', 'Deny with a note']) await step(label);
    await type('Note for the agent', reason);
    await click('Deny');
    expect(decisions(monitor)).toEqual([decision]);
  });

  it('a second click before the request is settled sends nothing', async ({ monitor }) => {
    await ask({});
    const allow = screen.getByRole('button', { name: 'Allow' });
    await click('Deny');
    await click(allow);
    expect([decisions(monitor), enabledButtons()]).toEqual([[{ option: 'deny' }], []]);
  });

  it('a request that is shown twice is only answered once', async ({ monitor }) => {
    openRequests.value = [buildRequest()];
    const queue = () => h(Requests, { sessionId: asker });
    await show(() => [queue(), queue()], {});
    await settle(GUARD_MS);
    for (const allow of screen.getAllByRole('button', { name: 'Allow' })) await click(allow);
    expect(decisions(monitor)).toEqual([{ option: 'allow' }]);
  });

  it.for([
    ['plan', '', 'Rest', '[role=document]', 'Rest'],
    ['argument', 'query', 'DROP TABLE', 'dd', 'DROP TABLE'],
    ['argument', 'query', '', 'dd', '""'],
  ] as const)(
    'a block of type %s named "%s" with the text "%s" is shown in %s',
    async ([type, name, text, selector, shown], { monitor }) => {
      monitor.respond(PREVIEW, buildPreview('', { blocks: [{ type, name, text }] }));
      await ask({});
      expect(document.querySelector(selector)?.textContent).toBe(shown);
    },
  );

  it('a refused decision says why, and another can be sent', async ({ monitor }) => {
    monitor.refuse(DECIDE, 'the agent is gone');
    await ask({});
    await click('Allow');
    expect(alertText()).toMatch(/^The agent is gone/);
    await click('Deny');
    expect(decisions(monitor)).toEqual([{ option: 'allow' }, { option: 'deny' }]);
  });

  it('the error of an answer that came second gives way to the outcome', async ({ monitor }) => {
    monitor.refuse(DECIDE, 'the agent is not waiting');
    await ask({});
    await click('Allow');
    const first = { outcome: 'answered', decision: 'deny', decidedVia: 'control' } as const;
    settledRequests.value = openRequests.value.map((request) => ({ ...request, ...first }));
    openRequests.value = [];
    await settle();
    expect([pageText().includes('Denied elsewhere'), alertText()]).toEqual([true, undefined]);
  });

  it('a click is ignored for a moment after a card has appeared', async ({ monitor }) => {
    openRequests.value = [buildRequest()];
    await show(Requests, {});
    await click('Allow');
    expect(monitor.writes).toEqual([]);
    await settle(GUARD_MS);
    await click('Allow');
    expect(monitor.writes).toHaveLength(1);
  });

  it('the view of a session shows only its own requests', async () => {
    openRequests.value = [
      buildRequest({ sessionId: 1, command: 'mine' }),
      buildRequest({ sessionId: 2, command: 'theirs' }),
    ];
    await show(Requests, { sessionId: 1 });
    expect([pageText().includes('mine'), pageText().includes('theirs')]).toEqual([true, false]);
  });

  it.for([
    ['only its terminal can decide it', { respondVia: 'terminal' }],
    ['its deadline has passed', { expiresAt: NOW }],
    ['it has no options', { payload: { prompt: 'make' } }],
  ] as const)('a request has no buttons if %s', async ([, request]) => {
    await ask(request);
    expect([screen.getAllByRole('article').length, enabledButtons()]).toEqual([1, []]);
  });

  it('a browser without a key cannot decide', async () => {
    isPaired.value = false;
    await ask({});
    expect(pageText()).toContain('view-only');
    expect(enabledButtons()).toEqual([]);
  });

  it('a disconnected page cannot decide, but shows all of a long command', async () => {
    await ask({ command: `${'echo fine\n'.repeat(100)}rm -r work` });
    await disconnect();
    expect(enabledButtons()).toEqual([]);
    expect(pageText()).toContain('rm -r work');
  });

  it.for([
    [ACCEPT_EDITS, ['Approve', 'Approve and accept edits', 'Request changes']],
    [RULE, ['Approve', 'Request changes', 'Always allow…']],
  ] as const)('a plan with the rule %j offers %j', async ([rule, buttons], { monitor }) => {
    monitor.respond(
      PREVIEW,
      buildPreview('', { blocks: [{ type: 'plan', name: '', text: 'Rest' }] }),
    );
    await ask(offeringRule('preview', rule));
    expect(enabledButtons()).toEqual(buttons);
    await click(buttons[1]);
    expect(decisions(monitor)).toEqual(rule === RULE ? [] : [{ option: ALWAYS_ALLOW }]);
  });

  it.for(['create', 'replace', 'delete'] as const)(
    'the row of an open card says that it would %s its file',
    async (verb, { monitor }) => {
      const blocks = [{ type: verb, name: 'a.ts', text: '' }];
      monitor.respond(PREVIEW, buildPreview('', { blocks }));
      await ask({ tool: 'Write', command: 'a.ts' });
      expect(pageText()).toContain(`Wants to ${verb} a.ts`);
    },
  );

  it.for([
    [{ type: 'create' }, true],
    [{ type: 'replace', before: 'old' }, true],
    [{ type: 'replace' }, false],
    [{ type: 'write' }, false],
    [{ type: 'edit', before: 'old', excerpts: [{ line: 1, before: 'old', after: 'new' }] }, true],
    [{ type: 'edit', before: 'old' }, false],
  ] as const)('the card of %j counts its lines: %s', async ([block, isCounted], { monitor }) => {
    const blocks = [{ name: 'a.ts', text: 'new', ...block }];
    monitor.respond(PREVIEW, buildPreview('', { blocks }));
    await ask({ tool: 'Write', command: 'a.ts' });
    expect(document.querySelector('.file header .added') !== null).toBe(isCounted);
  });

  it('a plan can be approved, or sent back with a comment', async ({ monitor }) => {
    monitor.respond(
      PREVIEW,
      buildPreview('', { blocks: [{ type: 'plan', name: '', text: 'Rest' }] }),
    );
    await ask({});
    expect(enabledButtons()).toEqual(['Approve', 'Request changes']);
    await click('Approve');
    expect(decisions(monitor)).toEqual([{ option: 'allow' }]);
  });

  it('a card warns about a call that leaves the sandbox, and about a sender without a key', async () => {
    await ask({});
    expect(pageText()).not.toMatch(/sandbox|anonymously/);
    sessions.value = new Map([[asker, buildSession({ sender: ANONYMOUS })]]);
    await ask({ payload: { prompt: 'make', [LEAVES_SANDBOX]: true } });
    expect(pageText()).toMatch(/isn’t verified.*sandbox/);
  });
});

describe('the hint below the buttons', () => {
  const TERMINAL_ONLY = { respondVia: 'terminal' } as const;
  const hint = () => document.querySelector('.how')?.textContent;

  it.for([
    [{}, 'You can also answer in the terminal'],
    [{ expiresAt: NOW + 60_000 }, 'If you don’t answer here, the terminal asks next'],
    [{ agent: 'my-script' }, undefined],
  ] as const)('a request with %j has the hint %j', async ([request, expected]) => {
    await ask(request);
    expect(hint()).toBe(expected);
  });

  it.for([
    [{ terminal: { program: 'tmux' } }, /run this on the agent’s computer:aep resume \d+/],
    [{ resumeCommand: 'claude attach 1f', isInBackground: true }, /computer:claude attach 1f/],
    [{ resumeCommand: 'claude --resume 1f' }, /waiting in the window where it was started\./],
  ] as const)(
    'with %j, a card says how to get to the terminal',
    async ([found, text], { monitor }) => {
      monitor.respond('GET /api/sessions/{sessionId}/terminal', found);
      for (const request of [TERMINAL_ONLY, { expiresAt: NOW - 1 }, offeringRule('terminal')]) {
        monitor.respond(PREVIEW, { preview: null });
        await ask(request);
        expect(pageText()).toMatch(text);
      }
    },
  );

  it.for([
    [{ heldRequests: { permission: 'its prompts' } }, 'its prompts here while “Approve from here”'],
    [{ answers: 'off' }, 'the hold setting is 0'],
    [{ answers: 'never' }, 'Claude Code only takes answers there'],
  ] as const)('with %j, a card says which setting would help', async ([agent, text]) => {
    agents.value = new Map([['claude-code', buildAgent(agent)]]);
    await ask(TERMINAL_ONLY);
    expect(pageText()).toContain('Answer this in the terminal');
    expect(pageText()).toContain(text);
  });

  it("a card doesn't suggest a setting that only helps with other kinds", async () => {
    agents.value = new Map([['claude-code', buildAgent({ heldRequests: { form: 'forms' } })]]);
    await ask(TERMINAL_ONLY);
    expect(pageText()).not.toContain('Approve from here');
  });

  it('an offline page asks to reconnect before answering', async () => {
    await ask({});
    await disconnect();
    expect(hint()).toBe('Reconnect to answer');
  });
});

describe('nobody allows what they cannot see', () => {
  it("a card shows the real text of a program's redacted request", async ({ monitor }) => {
    const request = { prompt: 'Refund kim@example.com?' };
    monitor.respond(PREVIEW, buildPreview('', { blocks: [], request }));
    await ask({ ...offeringRule(), command: 'Refund [REDACTED:email]?' });
    expect(pageText()).toContain(request.prompt);
    expect(pageText()).not.toContain('REDACTED');
    expect(enabledButtons()).toContain('Allow');
  });

  it('a browser that cannot decide does not ask for the preview', async ({ monitor }) => {
    const respond = vi.fn(() => buildPreview());
    monitor.respond(PREVIEW, respond);
    await ask({ respondVia: 'terminal' });
    expect(respond).not.toHaveBeenCalled();
  });

  it.for([
    ['the command was not stored', { ...offeringRule('prompt'), command: null }, buildPreview()],
    [
      'nothing of its text was stored',
      { text: null, command: null, payload: { options: ALLOW_OR_DENY } },
      buildPreview(),
    ],
    ['a part is hidden', offeringRule('terminal'), buildPreview()],
    ['the preview has not loaded yet', offeringRule(), new Promise(() => undefined)],
    ['the monitor has no preview', offeringRule(), { preview: null }],
    ['the call is too large', offeringRule(), buildPreview('make', { obstacle: 'too-large' })],
  ] as const)('a request can only be denied if %s', async ([, request, preview], { monitor }) => {
    monitor.respond(PREVIEW, preview);
    await ask(request);
    expect(enabledButtons()).toEqual(DENY_ONLY);
  });

  it.for([
    ['13 lines', `${'make\n'.repeat(12)}rm`],
    ['601 characters', `${'x'.repeat(599)}rm`],
  ] as const)(
    'a command of %s can be allowed only after its end was shown',
    async ([, command], { monitor }) => {
      monitor.respond(PREVIEW, buildPreview(command));
      await ask(offeringRule());
      expect(enabledButtons()).toEqual([
        expect.stringMatching(/^Show \d more character/),
        ...DENY_ONLY,
      ]);
      await click(/^Show/);
      await click('Allow', 2);
      expect(pageText()).toContain('rm');
      expect(enabledButtons()).toEqual(['Allow', ...DENY_ONLY, 'Always allow…']);
      expect(monitor.writes).toEqual([]);
    },
  );

  it('a deleted file beyond the visible part counts as hidden', async ({ monitor }) => {
    const blocks = Array.from({ length: 13 }, (_, index) => ({
      type: 'delete' as const,
      name: `${index}.txt`,
      text: '',
    }));
    monitor.respond(PREVIEW, buildPreview('', { blocks }));
    await ask(offeringRule());
    expect(enabledButtons()).toEqual(['Show 1 more line', ...DENY_ONLY]);
  });

  it('a card asks again for a missing preview, and keeps the first one that it gets', async ({
    monitor,
  }) => {
    monitor.respond(PREVIEW, { preview: null });
    await ask(offeringRule());
    for (const command of ['make first', 'make second']) {
      monitor.respond(PREVIEW, buildPreview(command));
      now.value += 3000;
      await settle();
    }
    expect(pageText()).toContain('make first');
    expect(enabledButtons()).toContain('Allow');
  });
});

describe('Always allow', () => {
  it('Always allow shows the whole rule and its scope, and sends its own option', async ({
    monitor,
  }) => {
    monitor.respond(PREVIEW, buildPreview());
    await ask(offeringRule());
    await click('Always allow…');
    expect(pageText()).toMatch(
      /Bash\(make \*\).*It applies in this project\. A \* matches any text/,
    );
    await click('Save rule and allow', 2);
    expect(monitor.writes).toEqual([]);
    await settle(GUARD_MS);
    await click('Save rule and allow');
    expect(decisions(monitor)).toEqual([{ option: ALWAYS_ALLOW }]);
  });

  it('Always allow is not offered by a monitor that lacks the preview', async ({ monitor }) => {
    monitor.respond(PREVIEW, { preview: null });
    await ask(offeringRule('prompt'));
    expect(enabledButtons()).toEqual(['Allow', ...DENY_ONLY]);
  });
});

describe('a form', () => {
  const choices = ['a', 'b', 'c'].map((id) => ({ id, label: id }));

  it.for([
    ['claude-code asks 1 question', false],
    ['claude-code needs these to deploy', true],
  ] as const)('the prompt "%s" is shown above it: %s', async ([prompt, isShown]) => {
    const payload = { prompt, fields: [{ id: 'db', label: 'Which database?', choices }] };
    await ask({ agent: 'claude-code', kind: 'form', command: null, payload });
    expect(pageText().includes(prompt.replace('claude-code ', ''))).toBe(isShown);
  });

  it('a form without fields is answered without values', async ({ monitor }) => {
    await ask(withFields());
    await click('Answer');
    expect(decisions(monitor)).toEqual([{ values: {} }]);
  });

  it('a form asks one question at a time, sends checkboxes as booleans and lists, and leaves out empty fields', async ({
    monitor,
  }) => {
    await ask(
      withFields(
        { id: 'yes', type: 'boolean' },
        { id: 'no', type: 'boolean' },
        { id: 'some', multi: true, choices },
        { id: 'empty' },
      ),
    );
    for (const names of [['Yes'], [], ['a', 'c']]) {
      for (const name of names) await click(screen.getByRole('checkbox', { name }));
      await step('Next');
    }
    await click('Answer');
    expect(decisions(monitor)).toEqual([{ values: { yes: true, no: false, some: ['a', 'c'] } }]);
  });

  it.for([{ type: 'number' }, { multi: true, choices }])(
    'a required field with %j cannot be left empty',
    async (field, { monitor }) => {
      await ask(withFields({ id: 'pick', required: true, ...field }));
      await click('Answer');
      expect([alertText(), decisions(monitor)]).toEqual(['This question needs an answer.', []]);
    },
  );

  it('free text replaces a choice', async ({ monitor }) => {
    await ask(withFields({ id: 'pick', other: true, choices }));
    await click(screen.getByRole('radio', { name: 'a' }));
    await click(screen.getByRole('radio', { name: /^Something else/ }));
    await type('Your answer', 'neither');
    await click('Answer');
    expect(decisions(monitor)).toEqual([{ values: { pick: 'neither' } }]);
  });
});

it('a card that fails to render says so, offers no Allow, and leaves its row', async ({
  monitor,
}) => {
  const reportError = vi.fn();
  vi.stubGlobal('reportError', reportError);
  monitor.respond(PREVIEW, buildPreview('', { blocks: [null as never] }));
  await ask(offeringRule());
  expect(alertText()).toContain('Couldn’t load this request');
  expect(alertText()).toContain('Something went wrong while displaying it');
  expect(enabledButtons()).toEqual(['Try again']);
  expect(pageText()).toContain('Wants to run');
  expect(reportError).toHaveBeenCalled();
});

describe('a pause by aepkit', () => {
  const pausedBy = (reason: object, ...ids: string[]): Partial<SessionRequest> => ({
    kind: 'other',
    payload: { prompt: 'Go on?', [GUARDRAIL_SUBJECT]: reason, options: ids.map((id) => ({ id })) },
  });
  const COST = { rule: 'turn-cost', usd: 5, next: 10 };

  it.for([
    ['Continue, up to $10', 'go-on'],
    ['Stop', 'stop'],
  ] as const)('"%s" sends %s', async ([label, option], { monitor }) => {
    await ask(pausedBy(COST, 'go-on', 'stop'));
    expect(pageText()).toContain('If nobody answers in time, the agent stops');
    await click(label);
    expect(decisions(monitor)).toEqual([{ option }]);
  });

  it.for([
    ['Paused after 3 identical failures', { rule: 'failures', times: 3, next: 6 }],
    ['Paused after spending $5.00 in this turn', COST],
  ] as const)('a card is titled "%s" for %j', async ([title, reason]) => {
    await ask(pausedBy(reason, 'go-on', 'stop'));
    expect(screen.queryByText(title)).not.toBeNull();
  });

  it('an agent that cannot be stopped can still be denied', async () => {
    await ask(pausedBy({ rule: 'failures', times: 3, next: 6 }, 'go-on', 'deny'));
    expect(enabledButtons()).toEqual(['Continue', ...DENY_ONLY]);
    expect(pageText()).toContain('If nobody answers in time, the call is denied');
  });

  it('a pause cannot be decided without a key, or without a connection', async () => {
    isPaired.value = false;
    await ask(pausedBy(COST, 'go-on', 'stop'));
    expect(enabledButtons()).toEqual([]);
    isPaired.value = true;
    await disconnect();
    expect(enabledButtons()).toEqual([]);
  });

  it('a permission request cannot pass itself off as a pause', async () => {
    await ask({ ...pausedBy(COST, 'go-on'), kind: 'permission', command: 'rm -r work' });
    expect(pageText()).toContain('rm -r work');
    expect(pageText()).not.toContain('Paused');
  });
});

describe('the result', () => {
  const decided = (
    decision: string,
    more: Partial<SessionRequest> = {},
  ): Partial<SessionRequest> => ({
    outcome: 'answered',
    decision,
    decidedVia: 'control',
    ...more,
  });

  it.for([
    ['Allowed elsewhere', decided('allow')],
    ['Denied elsewhere', decided('deny')],
    ['Denied elsewhere', decided('deny-call')],
    ['Continued elsewhere', decided('go-on')],
    ['Allowed and rule saved elsewhere', decided(ALWAYS_ALLOW)],
    ['Allowed in the terminal', decided('allow', { decidedVia: 'oob' })],
    ['Denied in the terminal', decided('deny', { decidedBy: 'aep-cli' })],
    ['Allowed from a notification', decided('allow', { decidedBy: 'aepkit-notification' })],
    ['Sending…', decided('deny', { outcome: 'sent' })],
    ['Not confirmed', decided(ALWAYS_ALLOW, { outcome: 'unconfirmed' })],
    ['Nobody answered in time', { outcome: 'expired' }],
    ['No longer waiting', { outcome: 'dismissed' }],
  ] as const)('an answered card says "%s" for %j', async ([text, end]) => {
    await ask({});
    settledRequests.value = [
      buildRequest({ event: 'other' }),
      buildRequest({ ...end, settledAt: NOW }),
    ];
    openRequests.value = [];
    await settle();
    expect(pageText()).toContain(text);
    expect(enabledButtons()).toEqual([]);
  });
});

describe('the queue', () => {
  const cards = () => screen.getAllByRole('article').map((card) => card.getAttribute('aria-label'));

  it('the next card opens two seconds after an answer, and an unconfirmed one stays as a row', async () => {
    await ask({ event: 'one', name: 'One' }, { event: 'two', name: 'Two' });
    sentRequests.value = [buildRequest({ event: 'one', outcome: 'sent', settledAt: NOW })];
    openRequests.value = openRequests.value.slice(1);
    await settle(1000);
    expect(enabledButtons()).toEqual(['Answer']);
    await settle(1500);
    expect([cards(), enabledButtons()]).toEqual([
      ['One', 'Two'],
      ['Allow', ...DENY_ONLY],
    ]);
    now.value += 30_000;
    await settle();
    expect(pageText()).toContain('Not confirmed');
  });

  it('an unconfirmed decision keeps its place, and shows its result once confirmed', async () => {
    await ask({});
    sentRequests.value = [buildRequest({ outcome: 'sent', settledAt: NOW })];
    openRequests.value = [];
    await settle(5000);
    expect(pageText()).toContain('Sending…');

    settledRequests.value = [buildRequest({ outcome: 'answered', decision: 'allow' })];
    sentRequests.value = [];
    await settle();
    expect(pageText()).toContain('Allowed');
    await settle(2500);
    expect(pageText()).toBe('');
  });

  it.for([
    [0, '/sessions'],
    [1, '/'],
  ] as const)(
    'with %i open requests, jumping to the oldest from Sessions ends at %s',
    async ([count, path]) => {
      navigate('sessions');
      await ask(...Array.from({ length: count }, () => ({})));
      focusOldest();
      await settle();
      expect(currentUrl.value.pathname).toBe(path);
      expect(document.activeElement).toBe(screen.queryByRole('article') ?? document.body);
    },
  );

  it('a queue with no results to expire does not re-render by itself', async () => {
    const Counted = vi.fn(Requests);
    await show(Counted, {});
    await settle(5000);
    expect(Counted).toHaveBeenCalledOnce();
  });

  it('after its deadline, a request keeps its place', async () => {
    await ask({ event: 'one', name: 'One' }, { event: 'two', name: 'Two' });
    const copy = {
      event: 'copy',
      name: 'One',
      respondVia: 'terminal',
      payload: { replaces: 'one' },
    } as const;
    openRequests.value = [openRequests.value[1]!, buildRequest(copy)];
    await settle();
    expect([cards(), enabledButtons()]).toEqual([['One', 'Two'], ['Answer']]);
  });

  it('a request cannot hide one that still waits by claiming to replace it', async () => {
    await ask({ event: 'one', name: 'One' });
    openRequests.value = [
      ...openRequests.value,
      buildRequest({ event: 'two', name: 'Two', payload: { replaces: 'one' } }),
    ];
    await settle();
    expect(cards()).toEqual(['One', 'Two']);
  });
});

it('a request shows why it has no buttons, until its agent is back', async () => {
  await ask({ disabledReason: 'The agent is gone.' });
  expect(pageText()).toContain('The agent is gone.');
  expect(screen.queryAllByRole('button')).toEqual([]);
  await ask({});
  expect(enabledButtons()).toContain('Allow');
});

it('a half-written answer survives a reconnect of its agent', async () => {
  const form = withFields({ id: 'name', type: 'string', label: 'Name' });
  await ask(form);
  await type(/Name/, 'main');
  await ask({ ...form, disabledReason: 'The agent is gone.' });
  await ask(form);
  expect(screen.getByRole<HTMLInputElement>('textbox').value).toBe('main');
});
