import { type AepEvent, createId } from '@aepkit/envelope';
import { SHOWN_IN } from '@aepkit/taxonomy/internal';
import type { EventOverrides } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { accept, type React, reject, startWorld } from '../../control/scripted-agent.js';

const { aep, connectAgent } = await startWorld();

const OPTIONS = [
  { id: 'allow', label: 'Allow' },
  { id: 'deny', label: 'Deny' },
];

const resolved = (subject: string | undefined, cause: string | undefined): EventOverrides => ({
  type: 'attention.resolved',
  subject,
  cause,
  data: { resolution: 'answered' },
});
const confirm: React = (command) => [accept(command), resolved(command.subject, command.id)];

/** Connects an agent that can ask for permission. `decisions` lists what has reached it. */
async function askingAgent(react: React = confirm) {
  const agent = await connectAgent(react);
  return {
    ...agent,
    decisions: () => agent.commands.map(({ subject, data }: AepEvent) => [subject, data?.answer]),
    async ask(prompt: string, more: object = {}, id = createId()): Promise<string> {
      const data = {
        kind: 'permission',
        prompt,
        options: OPTIONS,
        respond_via: ['control'],
        ...more,
      };
      await agent.emit({ type: 'attention.requested', id, run: 'r1', data });
      await expect
        .poll(async () => (await aep.run(['inbox', '--json', '--session', agent.session])).stdout)
        .toContain(id);
      return id;
    },
  };
}

describe('in a script', () => {
  it.each([
    [['allow'], { option: 'allow' }],
    [['deny'], { option: 'deny' }],
    [['deny', '--text', 'Not today'], { option: 'deny', text: 'Not today' }],
    [['answer', '--option', 'deny'], { option: 'deny' }],
  ])('aep inbox %j decides the named request, and no other', async (words, answer) => {
    const agent = await askingAgent();
    const [, named] = [
      await agent.ask('first'),
      await agent.ask('second'),
      await agent.ask('third'),
    ];
    expect((await aep.run(['inbox', ...words, named, '--wait', '60'])).code).toBe(0);
    expect(agent.decisions()).toEqual([[named, answer]]);
  });

  it('aep inbox allow refuses a call that only the terminal shows in full, but deny works', async () => {
    const agent = await askingAgent();
    const id = await agent.ask('rm …', { [SHOWN_IN]: 'terminal' });
    expect(await aep.run(['inbox', 'allow', id])).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('part of this tool call is hidden'),
    });
    expect((await aep.run(['inbox', 'deny', id])).code).toBe(0);
    expect(agent.decisions()).toEqual([[id, { option: 'deny' }]]);
  });

  it('aep inbox allow refuses an id that two sessions use, until one of them is named', async () => {
    const [one, two] = [await askingAgent(), await askingAgent()];
    const id = await two.ask('rm -r /', {}, await one.ask('ls'));
    expect(await aep.run(['inbox', 'allow', id])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`have the id ${id}`),
    });
    expect((await aep.run(['inbox', 'allow', one.session, id])).code).toBe(0);
    expect([one.decisions(), two.decisions()]).toEqual([[[id, { option: 'allow' }]], []]);
  });

  it.each<[string, (command: AepEvent) => EventOverrides]>([
    ['is answered in the terminal', ({ subject }) => resolved(subject, undefined)],
    ['expires', ({ subject }) => ({ type: 'attention.timeout', subject })],
  ])('aep inbox allow --wait fails if the request %s first', async (_how, end) => {
    const agent = await askingAgent((command) => [
      accept(command),
      resolved('another', command.id),
      end(command),
    ]);
    expect(await aep.run(['inbox', 'allow', await agent.ask('ls'), '--wait', '60'])).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('not confirmed'),
    });
  });

  it.each([
    ['in a script', [], false],
    ['with --list in a terminal', ['--list'], true],
    ['with --json in a terminal', ['--json'], true],
  ])(
    'aep inbox only lists requests %s, whatever its input says',
    async (_where, flags, terminal) => {
      const agent = await askingAgent();
      const id = await agent.ask('ls');
      const { code, stdout } = await aep.run(['inbox', ...flags, '--session', agent.session], {
        input: 'y\n',
        terminal,
      });
      expect([code, stdout.includes(id), stdout.includes('then Enter'), agent.decisions()]).toEqual(
        [0, true, false, []],
      );
    },
  );
});

describe('with answers from standard input', () => {
  /** Types the lines, and keeps the input open so that only the command can end itself. */
  function answer(session: string, lines: string) {
    const inbox = aep.start(['inbox', '--interactive', '--session', session]);
    inbox.stdin.write(lines);
    return inbox.exit;
  }

  it('aep inbox asks oldest first; s skips a request, and q leaves the rest open', async () => {
    const agent = await askingAgent();
    const ids = [
      await agent.ask('a'),
      await agent.ask('b'),
      await agent.ask('c'),
      await agent.ask('d'),
    ];
    expect((await answer(agent.session, 's\nn\nq\ny\n')).code).toBe(0);
    expect(agent.decisions()).toEqual([[ids[1], { option: 'deny' }]]);
  });

  it('aep inbox --session does not ask about other sessions', async () => {
    const [other, agent] = [await askingAgent(), await askingAgent()];
    await other.ask('rm -r /');
    const id = await agent.ask('ls');
    expect((await answer(agent.session, 'y\ny\n')).stdout).toContain('Allowed · ');
    expect([other.decisions(), agent.decisions()]).toEqual([[], [[id, { option: 'allow' }]]]);
  });

  it('aep inbox does not treat an empty line or the end of the input as an answer', async () => {
    const agent = await askingAgent();
    await agent.ask('ls');
    await aep.run(['inbox', '--interactive', '--session', agent.session], { input: '\n' });
    expect(agent.decisions()).toEqual([]);
  });

  it.each(['terminal', 'preview'])(
    'aep inbox does not allow a call that only a %s would show in full',
    async (place) => {
      const agent = await askingAgent();
      const id = await agent.ask('rm …', { [SHOWN_IN]: place });
      await answer(agent.session, 'y\nn\n');
      expect(agent.decisions()).toEqual([[id, { option: 'deny' }]]);
    },
  );

  it('aep inbox does not ask about a request that takes no commands', async () => {
    const agent = await askingAgent();
    await agent.ask('first', { respond_via: ['terminal'] });
    const id = await agent.ask('second');
    expect((await answer(agent.session, 'n\nq\n')).stdout).toContain(
      "Answer this in the agent's terminal",
    );
    expect(agent.decisions()).toEqual([[id, { option: 'deny' }]]);
  });

  it.each([
    ['invalid', 2],
    ['busy', 1],
  ])('after the rejection %s, aep inbox asks %i times in all', async (reason, count) => {
    const agent = await askingAgent((command) => [reject(command, reason)]);
    await agent.ask('ls');
    await answer(agent.session, 'y\nn\nq\n');
    expect(agent.decisions()).toHaveLength(count);
  });

  it('aep inbox does not report an answer as confirmed if the terminal was faster', async () => {
    const agent = await askingAgent((command) => [
      accept(command),
      resolved(command.subject, undefined),
    ]);
    await agent.ask('ls');
    const { stdout } = await answer(agent.session, 'y\n');
    expect([stdout.includes('Not confirmed · '), stdout.includes('Allowed')]).toEqual([
      true,
      false,
    ]);
  });
});

describe('in a terminal', () => {
  it.each(['xterm', 'dumb'])(
    'aep inbox discards what was typed before a request appeared, even half a line (TERM=%s)',
    async (TERM) => {
      const agent = await askingAgent();
      const inbox = aep.start(['inbox', '--watch', '--session', agent.session], {
        terminal: true,
        env: { TERM },
      });
      await inbox.output(/Press Ctrl-C to quit/);
      inbox.stdin.write('y\ry');
      const id = await agent.ask('rm -r /');
      await inbox.output(/then Enter/);
      inbox.stdin.write('\r');
      await inbox.output(/then Enter[^]*\r\n[^]*(then Enter|Sending)/);
      inbox.stdin.write('n\r');
      await inbox.output(/Denied · /);
      inbox.stdin.write('\u0003');
      expect([(await inbox.exit).code, agent.decisions()]).toEqual([
        130,
        [[id, { option: 'deny' }]],
      ]);
    },
  );

  it('an answer to a request that has just ended does not reach the next one', async () => {
    const agent = await askingAgent();
    const [first, second] = [await agent.ask('ls'), await agent.ask('rm -r /')];
    const inbox = aep.start(['inbox', '--session', agent.session], { terminal: true });
    await inbox.output(/then Enter/);
    await agent.emit(resolved(first, undefined));
    await inbox.output(/Press Enter to continue/);
    inbox.stdin.write('y\r');
    await inbox.output(/rm -r \/[^]*then Enter/);
    inbox.stdin.write('n\r');
    await inbox.exit;
    expect(agent.decisions()).toEqual([[second, { option: 'deny' }]]);
  });
});
