// @vitest-environment happy-dom
import { CONFIRM_WITHIN_MS } from '@aepkit/model/activity';
import type { Session } from '@aepkit/model/api';
import { defined } from '@aepkit/utils';
import { screen, within } from '@testing-library/dom';
import { describe, expect } from 'vitest';

import { agents, now } from '../../src/data/live.js';
import { isPhone } from '../../src/lib/hooks.js';
import { StopDialog } from '../../src/steering/stop-dialog.js';
import { RowActions } from '../../src/views/now/row-actions.js';
import { LeftoverLine, PhaseLine } from '../../src/views/session/conversation/phase-line.js';
import { Header } from '../../src/views/session/header.js';
import { buildAgent, buildSession, buildTurn, NOW } from './support/builders.js';
import {
  alertText,
  button,
  choose,
  click,
  disconnect,
  enabledButtons,
  isPaired,
  it,
  pageText,
  settle,
  show,
} from './support/fixtures.js';

const COMMANDS = 'POST /api/sessions/{sessionId}/commands';
const ABILITIES = 'GET /api/sessions/{sessionId}/commands';
const RUNNING_CALL = { tool: 'Bash', text: 'make', startedAt: NOW, usualMs: null };

const inPhase = (name: NonNullable<Session['phase']>['name']) => ({
  phase: { name, since: NOW, turn: 3 },
});
const noop = () => Promise.resolve();
/** Stop is the main action, and the others are in the menu. */
const press = (label: string) => (label === 'Stop' ? click(label) : choose(label));
const showTitle = (session: Session) =>
  show(Header, { session, turns: [], files: { isStale: true, reload: noop }, onChange: noop });
const sent = ({ sessionId }: Session, command: string, turn = 3) => [
  COMMANDS,
  { sessionId, body: { command, turn } },
];
async function steeringButtons(): Promise<string[]> {
  await click('More actions');
  const labels = [...enabledButtons(), ...enabledButtons('menuitem')];
  await click('More actions');
  return labels.filter((label) => /^(?:Stop|Pause|Resume)/.test(label));
}
const dialogButtons = () => enabledButtons().slice(enabledButtons().indexOf('Close') + 1);

it.beforeEach(({ monitor }) => monitor.respond(ABILITIES, { stop: 'now', pause: true }));

describe('in the title of a session', () => {
  it.for([
    ['Stop', 'stop', {}],
    ['Stop', 'stop', inPhase('paused')],
    ['Pause', 'pause', {}],
    ['Resume', 'resume', inPhase('pausing')],
    ['Resume', 'resume', inPhase('paused')],
  ] as const)(
    '%s sends %s for the open turn, given %j',
    async ([label, command, phase], { monitor }) => {
      const session = buildSession(phase);
      await showTitle(session);
      await press(label);
      expect(monitor.writes).toEqual([sent(session, command)]);
    },
  );

  it.for(['Stop', 'Pause'])(
    'a refused %s says why, and can be tried again',
    async (label, { monitor }) => {
      monitor.refuse(COMMANDS, 'the turn has ended');
      await showTitle(buildSession());
      await press(label);
      expect(alertText()).toMatch(/^The turn has ended/);

      monitor.respond(COMMANDS, {});
      await press(label);
      expect([monitor.writes.length, alertText()]).toEqual([2, undefined]);
    },
  );

  it('a click sends nothing while the previous command is in flight', async ({ monitor }) => {
    monitor.respond(COMMANDS, new Promise(() => undefined));
    await showTitle(buildSession());
    await click('Stop');
    await click('Stop');
    expect(monitor.writes).toHaveLength(1);
  });

  it.for([
    [{ stop: null, pause: true }, ['Pause']],
    [{ stop: 'now', pause: false }, ['Stop']],
  ] as const)(
    'an agent with the abilities %j gets only %j',
    async ([abilities, labels], { monitor }) => {
      monitor.respond(ABILITIES, abilities);
      await showTitle(buildSession());
      expect(await steeringButtons()).toEqual(labels);
    },
  );

  it('Stop and Pause are unavailable between turns', async () => {
    await showTitle(buildSession({ state: 'your-turn', turn: buildTurn(3, 'finished') }));
    expect(await steeringButtons()).toEqual([]);
  });

  it('Stop and Pause disappear when the session ends', async () => {
    const session = buildSession();
    await showTitle(session);
    await showTitle({ ...session, state: 'ended' });
    expect(await steeringButtons()).toEqual([]);
  });

  it('Stop and Pause are unavailable while the page is disconnected', async () => {
    await showTitle(buildSession());
    await disconnect();
    expect([await steeringButtons(), button('Stop').title]).toEqual([
      [],
      expect.stringContaining('offline'),
    ]);
  });

  it('a browser without a key gets neither Stop nor Pause', async () => {
    isPaired.value = false;
    await showTitle(buildSession());
    expect(await steeringButtons()).toEqual([]);
  });

  it('a pending stop can be repeated only once its confirmation is overdue', async ({
    monitor,
  }) => {
    const session = buildSession(inPhase('cancelling'));
    now.value = NOW + CONFIRM_WITHIN_MS - 1;
    await showTitle(session);
    await click('Stopping…');
    expect([await steeringButtons(), monitor.writes]).toEqual([['Stopping…'], []]);

    now.value += 1;
    await settle();
    await click('Stop');
    expect(monitor.writes).toEqual([sent(session, 'stop')]);
  });

  it('a stop that waits for a call says so, and is never overdue', async ({ monitor }) => {
    monitor.respond(ABILITIES, { stop: 'after-call', pause: false });
    const session = buildSession({ doing: RUNNING_CALL });
    await showTitle(session);
    expect(await steeringButtons()).toEqual(['Stop after this call']);
    await showTitle({ ...session, ...inPhase('paused') });
    expect(await steeringButtons()).toEqual(['Stop']);

    now.value += 2 * CONFIRM_WITHIN_MS;
    await showTitle({ ...session, ...inPhase('cancelling') });
    expect(await steeringButtons()).toEqual(['Stopping…']);
  });

  it('on a phone, Stop asks first, and can stop only the turn that it asked about', async ({
    monitor,
  }) => {
    isPhone.value = true;
    const session = buildSession();
    await showTitle(session);
    await click('Stop');
    await click('Cancel');
    await click('Stop');
    expect(monitor.writes).toEqual([]);

    const confirm = () =>
      click(within(screen.getByRole('dialog')).getByRole('button', { name: 'Stop' }));
    await showTitle({ ...session, turn: buildTurn(4) });
    await confirm();
    expect(monitor.writes).toEqual([]);
    await showTitle(session);
    await confirm();
    expect([monitor.writes, screen.queryByRole('dialog')]).toEqual([
      [sent(session, 'stop', 3)],
      null,
    ]);
  });
});

describe('in the conversation', () => {
  it.for([
    ['now', inPhase('pausing'), 'Pauses before its next tool call'],
    ['now', inPhase('paused'), 'Paused before its next tool call'],
    ['now', inPhase('cancelling'), 'Stopping…'],
    ['after-call', inPhase('cancelling'), 'Stops before its next tool call'],
    ['after-call', { ...inPhase('cancelling'), doing: RUNNING_CALL }, 'Stops when make finishes'],
    [
      'after-call',
      { ...inPhase('cancelling'), doing: RUNNING_CALL, state: 'asks-you' },
      'To let it stop, answer its request first',
    ],
  ] as const)(
    'an agent that stops %s, given %j, is shown as "%s"',
    async ([stop, state, text], { monitor }) => {
      monitor.respond(ABILITIES, { stop, pause: true });
      await show(PhaseLine, { session: buildSession(state) });
      expect(screen.getByRole('status').textContent).toBe(text);
    },
  );

  it('a stop that the agent never confirms is reported', async () => {
    now.value += CONFIRM_WITHIN_MS;
    await show(PhaseLine, { session: buildSession(inPhase('cancelling')) });
    expect(pageText()).toContain('wasn’t confirmed');
  });

  it('a paused turn offers Resume, unless it waits for a decision', async () => {
    const session = buildSession(inPhase('paused'));
    await show(PhaseLine, { session });
    expect(enabledButtons()).toEqual(['Resume']);
    await show(PhaseLine, { session: { ...session, state: 'asks-you' as const } });
    expect(enabledButtons()).toEqual([]);
  });
});

describe('in the row of a session', () => {
  async function openBox(session: Session): Promise<void> {
    await show(RowActions, { session });
    await click(/: shop$/);
    await settle(500);
  }

  it.for([
    [{}, ['Stop']],
    [inPhase('paused'), ['Resume']],
    [{ state: 'your-turn' }, ['Reply']],
    [{ state: 'failed' }, ['Reply']],
    [{ state: 'quiet' }, ['Reply']],
    [{ state: 'quiet', inferred: true }, []],
    [{ state: 'asks-you' }, []],
    [{ state: 'ended' }, []],
    [{ sender: 'ann' }, []],
    [{ sender: 'ann', state: 'your-turn' }, []],
    [{ agent: 'unknown' }, []],
    [{ agent: 'unknown', state: 'your-turn' }, []],
  ] as const)('the row of a session with %j offers %j', async ([state, labels], { monitor }) => {
    monitor.respond('GET /api/sessions/{sessionId}/replies', { obstacle: null });
    await show(RowActions, { session: buildSession(state) });
    expect(enabledButtons()).toEqual(labels);
  });

  it('the row offers nothing to a browser without a key', async () => {
    isPaired.value = false;
    await show(RowActions, { session: buildSession() });
    expect(enabledButtons()).toEqual([]);
  });

  it.for([
    ['Stop', 'stop', {}],
    ['Resume', 'resume', inPhase('paused')],
  ] as const)(
    '%s in the dialog sends %s, and closes the dialog',
    async ([label, command, phase], { monitor }) => {
      const session = buildSession(phase);
      await openBox(session);
      await click(label);
      expect(monitor.writes).toEqual([sent(session, command)]);
      expect(enabledButtons()).not.toContain('Cancel');
    },
  );

  it.for([
    ['now', RUNNING_CALL, 'Changed files stay'],
    ['after-call', RUNNING_CALL, 'The running call finishes first'],
    ['after-call', null, 'It stops before its next tool call'],
  ] as const)(
    'for an agent that stops %s and runs %j, the dialog says "%s"',
    async ([stop, doing, text], { monitor }) => {
      monitor.respond(ABILITIES, { stop, pause: true });
      await openBox(buildSession({ doing }));
      expect(pageText()).toContain(text);
    },
  );

  it('the dialog stays open if the stop is refused', async ({ monitor }) => {
    monitor.refuse(COMMANDS, 'the agent is gone');
    await openBox(buildSession());
    await click('Stop');
    expect(alertText()).toMatch(/^The agent is gone/);
  });

  it('the dialog ignores the rest of the double click that opened it', async ({ monitor }) => {
    await show(RowActions, { session: buildSession() });
    await click('Stop: shop');
    await click('Stop', 2);
    expect([monitor.writes, dialogButtons()]).toEqual([[], ['Cancel', 'Stop']]);
  });

  it('a dialog that was opened for one turn cannot stop the next', async () => {
    const session = buildSession();
    await openBox(session);
    await show(RowActions, { session: { ...session, turn: buildTurn(4) } });
    expect(pageText()).toContain('This turn has already ended.');
    expect(dialogButtons()).toEqual(['Cancel']);
  });

  it('the dialog has no Stop for a session that only its terminal can stop', async ({
    monitor,
  }) => {
    monitor.respond(ABILITIES, { stop: null, pause: true });
    await openBox(buildSession());
    expect(dialogButtons()).toEqual(['Cancel']);
  });

  it('the dialog can only be cancelled while the page is disconnected', async () => {
    await openBox(buildSession());
    await disconnect();
    expect(dialogButtons()).toEqual(['Cancel']);
  });
});

describe('a command that outlives a stop', () => {
  const withCommand = (outcome: string, killCommand: string | undefined, turn: Session['turn']) => {
    agents.value = new Map([['claude-code', buildAgent(defined({ killCommand }))]]);
    return buildSession({ turn, lastCommand: { turn: 3, outcome } as Session['lastCommand'] });
  };

  it.for([
    ['running', '/stop', true],
    ['completed', '/stop', false],
    ['running', undefined, false],
  ] as const)(
    'with a %s command and the kill command %s, the Stop dialog warns: %s',
    async ([outcome, killCommand, warns]) => {
      await show(StopDialog, {
        session: withCommand(outcome, killCommand, buildTurn(3)),
        onClose: noop,
      });
      expect(pageText().includes('running command')).toBe(warns);
    },
  );

  it.for([
    ['unfinished', 3, true],
    ['completed', 3, false],
    ['unfinished', 4, false],
  ] as const)(
    'if the command of turn 3 is %s and turn %i was stopped, the session warns: %s',
    async ([outcome, turn, warns]) => {
      await show(LeftoverLine, {
        session: withCommand(outcome, '/stop', buildTurn(turn, 'cancelled')),
      });
      expect(pageText().includes('type /stop')).toBe(warns);
    },
  );
});
