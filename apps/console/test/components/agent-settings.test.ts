// @vitest-environment happy-dom
import type { AgentSetup } from '@aepkit/api';
import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { describe, expect, onTestFinished, vi } from 'vitest';

import { agents } from '../../src/live.js';
import { settings } from '../../src/settings.js';
import { Agents } from '../../src/setup/agents.js';
import { Allowed } from '../../src/trends/allowed.js';
import { buildAgent } from './support/builders.js';
import { alertText, click, enabledButtons, it, pageText, show } from './support/fixtures.js';

skipUnless(hasChromium, NO_CHROMIUM);

vi.mock('../../src/browser-key.js', () => import('./support/browser-key.js'));

const AGENT = '/api/setup/agents/{agent}';
const ADD_ON = `${AGENT}/add-ons/{addOn}`;
const agent = 'claude-code';

/** Returns a diff that shows the input for which it was made. */
const previewOf = (input: unknown) => ({
  file: '/settings.json',
  diff: `+${JSON.stringify(input)}`,
});

function showAgent(overrides: Partial<AgentSetup>): Promise<void> {
  const setup = {
    agent,
    title: 'Claude Code',
    file: '/settings.json',
    found: true,
    connected: true,
    outdated: false,
    canHide: false,
    addOns: [],
    problems: [],
    notes: [],
    ...overrides,
  };
  return show(Agents, { all: [setup], onChange: () => Promise.resolve() });
}

function withStatusLine(installed: boolean): Partial<AgentSetup> {
  return {
    addOns: [
      {
        name: 'status-line',
        title: 'status line',
        description: '',
        file: '/settings.json',
        installed,
      },
    ],
  };
}

describe('hooks', () => {
  it.for([
    ['Connect Claude Code', { connected: false }, 'Add them', 'connect', undefined],
    ['Disconnect Claude Code', {}, 'Remove them', 'disconnect', undefined],
    ['Renew its hooks in Claude Code', { outdated: true }, 'Change them', 'connect', undefined],
    ['Hide aepkit’s files from Claude Code', { canHide: true }, 'Add them', 'hide', undefined],
    ['Turn on answers for Claude Code', {}, 'Change them', 'connect', 60],
    ['Turn off answers for Claude Code', { holdS: 30 }, 'Change them', 'connect', 0],
  ] as const)(
    '"%s" shows the change first, and then makes that same change',
    async ([label, setup, confirmation, change, holdS], { collector }) => {
      agents.value = new Map([[agent, buildAgent({ needsHold: true })]]);
      collector.respond(`GET ${AGENT}/${change}`, previewOf);
      await showAgent(setup);
      await click(label);
      await click('Cancel Claude Code');
      await click(label);
      expect(pageText()).toContain(previewOf({ agent, holdS }).diff);
      expect(collector.writes).toEqual([]);

      await click(confirmation);
      expect(collector.writes).toEqual([[`POST ${AGENT}/${change}`, { agent, holdS }]]);
      expect(enabledButtons()).not.toContain(confirmation);
    },
  );

  it('a change that the collector refuses stays open, and says why', async ({ collector }) => {
    collector.respond(`GET ${AGENT}/connect`, previewOf);
    collector.refuse(`POST ${AGENT}/connect`, 'the file is not valid JSON');
    await showAgent({ connected: false });
    await click('Connect Claude Code');
    await click('Add them');
    expect(alertText()).toMatch(/^The file is not valid JSON/);
    expect(enabledButtons()).toContain('Add them');
  });

  it('an agent that is not connected is offered nothing else', async () => {
    agents.value = new Map([[agent, buildAgent({ needsHold: true })]]);
    await showAgent({ connected: false, canHide: true, ...withStatusLine(false) });
    expect(enabledButtons()).toEqual(['Connect Claude Code']);
  });

  it('an agent is offered only the changes that it needs', async () => {
    await showAgent({});
    expect(enabledButtons()).toEqual(['Disconnect Claude Code']);
  });
});

describe('add-ons', () => {
  const input = { agent, addOn: 'status-line' };

  it('an add-on is installed after its change was shown', async ({ collector }) => {
    collector.respond(`GET ${ADD_ON}`, previewOf);
    await showAgent(withStatusLine(false));
    await click(/^Add status line/);
    expect(pageText()).toContain(previewOf(input).diff);
    expect(collector.writes).toEqual([]);
    await click('Change them');
    expect(collector.writes).toEqual([[`PUT ${ADD_ON}`, input]]);
  });

  it('an add-on can be removed, even after its agent was disconnected', async ({ collector }) => {
    await showAgent({ connected: false, ...withStatusLine(true) });
    await click(/^Remove the status line/);
    expect(collector.writes).toEqual([[`DELETE ${ADD_ON}`, input]]);
  });
});

describe('allow rules', () => {
  const ADD_RULE = 'POST /api/rules/{agent}';
  const row = { agent, tool: 'Bash', text: 'npm test', times: 3, waitedMs: 9000 };

  it.beforeEach(({ collector }) => {
    const offer = { rule: 'Bash(npm test)', effect: 'It no longer asks.' };
    collector.respond('GET /api/allowed', {
      rows: [
        { ...row, text: 'make && rm', offer: null },
        { ...row, offer },
      ],
    });
    collector.respond('GET /api/rules/{agent}', previewOf);
  });

  it('"Always allow" in Trends shows the rule first, and then adds it for that command', async ({
    collector,
  }) => {
    await show(Allowed, { query: {}, revision: 0 });
    await click('Always allow …');
    await click('Cancel');
    await click('Always allow …');
    expect(pageText()).toContain(previewOf({ agent, command: 'npm test' }).diff);
    expect(collector.writes).toEqual([]);

    await click('Add the rule');
    expect(collector.writes).toEqual([[ADD_RULE, { agent, body: { command: 'npm test' } }]]);
    expect(pageText()).toContain('Rule added');
    expect(enabledButtons()).toEqual([]);
  });

  it('a rule that the collector refuses is not reported as added', async ({ collector }) => {
    collector.refuse(ADD_RULE, 'only the owner can do that');
    await show(Allowed, { query: {}, revision: 0 });
    await click('Always allow …');
    await click('Add the rule');
    expect(alertText()).toMatch(/^Only the owner/);
    expect(pageText()).not.toContain('Rule added');
  });

  it("no rules are offered while the page shows someone else's sessions", async () => {
    const before = settings.value;
    onTestFinished(() => void (settings.value = before));
    settings.value = { ...before, person: 'ann' };
    await show(Allowed, { query: {}, revision: 0 });
    expect(pageText()).toBe('');
  });
});
