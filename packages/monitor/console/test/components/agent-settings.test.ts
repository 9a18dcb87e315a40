// @vitest-environment happy-dom
import type { AgentSetup } from '@aepkit/model/api';
import { screen } from '@testing-library/dom';
import { describe, expect } from 'vitest';

import { Agents } from '../../src/views/settings/agents.js';
import { buildAgent } from './support/builders.js';
import {
  alertText,
  choose,
  click,
  enabledButtons,
  type FakeMonitor,
  it,
  pageText,
  show,
} from './support/fixtures.js';

const AGENT = '/api/setup/agents/{agent}';
const ADD_ON = `${AGENT}/add-ons/{addOn}`;
const agent = 'claude-code';

/** Returns a diff that shows the input for which it was made. */
const previewOf = (input: unknown) => ({
  file: '/settings.json',
  diff: `@@ -0,0 +1 @@\n+${JSON.stringify(input)}`,
});

function showAgent(monitor: FakeMonitor, overrides: Partial<AgentSetup>): Promise<void> {
  const setup = {
    agent,
    title: 'Claude Code',
    file: '/settings.json',
    found: true,
    connected: true,
    outdated: false,
    addOns: [],
    problems: [],
    notes: [],
    ...overrides,
  };
  monitor.respond('GET /api/setup', { agents: [setup] });
  return show(Agents, {});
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
    ['Connect Claude Code', { connected: false }, 'Connect', 'connect'],
    ['Disconnect…', {}, 'Disconnect', 'disconnect'],
    ['Update…', { outdated: true }, 'Update', 'connect'],
  ] as const)(
    '"%s" shows the change first, and then makes that same change',
    async ([label, setup, confirmation, change], { monitor }) => {
      const open = () => (change === 'disconnect' ? choose(label) : click(label));
      monitor.respond(`GET ${AGENT}/${change}`, previewOf);
      await showAgent(monitor, setup);
      await open();
      await click('Cancel');
      await open();
      expect(pageText()).toContain(JSON.stringify({ agent }));
      expect(monitor.writes).toEqual([]);

      await click(confirmation);
      expect(monitor.writes).toEqual([[`POST ${AGENT}/${change}`, { agent }]]);
      expect(screen.queryByRole('dialog')).toBeNull();
    },
  );

  it.for([
    [{}, 60],
    [{ holdS: 30 }, 0],
  ] as const)(
    'given %j, "Approve from here" sets the wait to %i',
    async ([setup, holdS], { monitor }) => {
      monitor.respond('GET /api/agents', {
        agents: [buildAgent({ heldRequests: { permission: 'prompts' } })],
      });
      await showAgent(monitor, setup);
      await click(screen.getByRole('switch', { name: 'Approve from here' }));
      expect(monitor.writes).toEqual([[`POST ${AGENT}/connect`, { agent, holdS }]]);
    },
  );

  it.for([
    [false, 'POST'],
    [true, 'DELETE'],
  ] as const)(
    'if its files are hidden: %s, the switch sends %s',
    async ([isHidden, method], { monitor }) => {
      await showAgent(monitor, { isHidden });
      await click(screen.getByRole('switch', { name: 'Hide aepkit’s files' }));
      expect(monitor.writes).toEqual([[`${method} ${AGENT}/hide`, { agent }]]);
    },
  );

  it.for([true, false])(
    'connecting also hides aepkit’s files, if that stays ticked: %s',
    async (hides, { monitor }) => {
      monitor.respond(`GET ${AGENT}/connect`, previewOf);
      monitor.respond(`GET ${AGENT}/hide`, previewOf('the new rules'));
      await showAgent(monitor, { connected: false, isHidden: false });
      await click('Connect Claude Code');
      if (!hides) await click(screen.getByRole('checkbox'));
      expect(pageText().includes('the new rules')).toBe(hides);
      await click('Connect');
      expect(monitor.writes.slice(1)).toEqual(hides ? [[`POST ${AGENT}/hide`, { agent }]] : []);
    },
  );

  it('a change that the monitor refuses stays open, and says why', async ({ monitor }) => {
    monitor.respond(`GET ${AGENT}/connect`, previewOf);
    monitor.refuse(`POST ${AGENT}/connect`, 'the file is not valid JSON');
    await showAgent(monitor, { connected: false });
    await click('Connect Claude Code');
    await click('Connect');
    expect(alertText()).toMatch(/^The file is not valid JSON/);
    expect(enabledButtons()).toContain('Connect');
  });

  it('an agent that is not connected is offered nothing else', async ({ monitor }) => {
    monitor.respond('GET /api/agents', {
      agents: [buildAgent({ heldRequests: { permission: 'prompts' } })],
    });
    await showAgent(monitor, { connected: false, isHidden: false, ...withStatusLine(false) });
    expect(enabledButtons()).toEqual(['Connect']);
    expect(screen.queryByRole('switch')).toBeNull();
  });

  it('an agent is offered only the changes that it needs', async ({ monitor }) => {
    await showAgent(monitor, {});
    expect(enabledButtons()).toEqual(['More actions for Claude Code']);
  });
});

describe('add-ons', () => {
  const input = { agent, addOn: 'status-line' };

  it('the switch of an add-on installs it', async ({ monitor }) => {
    await showAgent(monitor, withStatusLine(false));
    await click(screen.getByRole('switch', { name: 'Track usage limits' }));
    expect(monitor.writes).toEqual([[`PUT ${ADD_ON}`, input]]);
  });

  it('an add-on can be removed, even after its agent was disconnected', async ({ monitor }) => {
    await showAgent(monitor, { connected: false, ...withStatusLine(true) });
    await click(screen.getByRole('switch', { name: 'Track usage limits' }));
    expect(monitor.writes).toEqual([[`DELETE ${ADD_ON}`, input]]);
  });
});
