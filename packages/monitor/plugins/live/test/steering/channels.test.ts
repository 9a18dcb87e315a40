// Stops that go through the terminal of an agent, or through its server.
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { createServer } from 'node:http';

import { AGENTS } from '@aepkit/agents';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocketServer } from 'ws';

import { Channels } from '../../src/steering/channels.js';
import type { SessionPane } from '../../src/terminal/index.js';
import { fakeLiveSessions, fakePane, fakePrograms, freshHome } from '../fakes.js';

const loaded = await Promise.all([...AGENTS.values()].map((load) => load()));
const agents = new Map(loaded.map((agent) => [agent.adapter.agent, agent]));

function createChannels(agent: string, findPane: () => SessionPane | undefined) {
  const name = { agent, session: 's' };
  const live = fakeLiveSessions();
  const session = live.set(name);
  const findTerminal = () => Promise.resolve(findPane());
  const channels = new Channels({ agent: agents.get(agent), session, findTerminal });
  return { findStop: () => channels.findStop(), end: () => live.end(name) };
}

describe('the terminal', () => {
  interface Terminal {
    state: ReturnType<SessionPane['readState']>;
    isGone: boolean;
    /** The value of `synchronize-panes`, and the device. `stty` finds only `raw` in raw mode. */
    modes: string;
  }

  async function createTerminal(agent = 'claude-code') {
    await fakePrograms({
      stty: 'case $2 in raw) echo -icanon;; cooked) echo icanon;; *) exit 1;; esac',
    });
    const terminal: Terminal = { state: 'active', isGone: false, modes: '0 raw' };
    const commands: string[] = [];
    const pane = fakePane({
      readState: () => terminal.state,
      tmux(...words) {
        if (words[0] !== 'display-message') commands.push(words.join(' '));
        return Promise.resolve(terminal.modes);
      },
    });
    const channels = createChannels(agent, () => (terminal.isGone ? undefined : pane));
    return { ...channels, terminal, commands };
  }

  const UNSAFE: [string, Partial<Terminal>][] = [
    ['is gone', { isGone: true }],
    ['may show another session', { state: undefined }],
    ['shares its keys with other panes', { modes: '1 raw' }],
    ['would leave the key to a shell', { modes: '0 cooked' }],
    ['cannot be inspected', { modes: '0 missing' }],
  ];

  it('a stop leaves copy mode, and presses the key of the agent', async () => {
    const { findStop, commands } = await createTerminal();
    const channel = await findStop();
    await channel?.interrupt('run', () => true);
    expect(channel?.when).toBe('now');
    expect(commands).toEqual(['copy-mode -q -t %1', 'send-keys -t %1 Escape']);
  });

  it.for(UNSAFE)('a stop waits for the next call if the pane %s', async ([, change]) => {
    const { findStop, terminal } = await createTerminal();
    Object.assign(terminal, change);
    expect((await findStop())?.when).toBe('after-call');
  });

  it.for([...UNSAFE, ['shows an idle agent', { state: 'idle' }] as const])(
    'no key is pressed if by then the pane %s',
    async ([, change]) => {
      const { findStop, terminal, commands } = await createTerminal();
      const channel = await findStop();
      Object.assign(terminal, change);
      await channel?.interrupt('run', () => true);
      expect(commands).toEqual([]);
    },
  );

  it('no key is pressed once the turn has ended', async () => {
    const { findStop, commands } = await createTerminal();
    await (await findStop())?.interrupt('run', () => false);
    expect(commands).toEqual([]);
  });

  it('an agent without a stop key, and a session that has ended, get none', async () => {
    expect((await (await createTerminal('gemini-cli')).findStop())?.when).toBe('after-call');
    const { findStop, end } = await createTerminal();
    end();
    expect(await findStop()).toBeUndefined();
  });
});

describe('the server of an agent', () => {
  async function startServer() {
    needs('Unix sockets');
    const home = await freshHome();
    vi.stubEnv('CODEX_HOME', home.path);
    await mkdir(home.file('app-server-control'));
    const world = { threads: ['s'], rejects: '', interrupts: [] as object[] };
    const server = createServer();
    new WebSocketServer({ server }).on('connection', (socket) => {
      socket.on('message', (data: Buffer) => {
        const { id, method, params } = JSON.parse(data.toString());
        if (method === 'turn/interrupt') world.interrupts.push(params);
        const response =
          method === world.rejects ? { error: {} } : { result: { data: world.threads } };
        // A request of the server with the same id must not count as the response.
        socket.send(JSON.stringify({ id, method: 'ping' }));
        socket.send(JSON.stringify({ id, ...response }));
      });
    });
    await once(server.listen(home.file('app-server-control/app-server-control.sock')), 'listening');
    onTestFinished(() => void server.close());
    return { world, ...createChannels('codex', () => undefined) };
  }

  it('a stop names its session and its turn', async () => {
    const { world, findStop } = await startServer();
    await (await findStop())?.interrupt('turn-1', () => true);
    expect(world.interrupts).toEqual([{ threadId: 's', turnId: 'turn-1' }]);
  });

  it('a server that does not run the session, or no longer does, gets no stop', async () => {
    const { world, findStop } = await startServer();
    const channel = await findStop();
    world.threads = ['other'];
    await channel?.interrupt('turn-1', () => true);
    expect([world.interrupts, await findStop()]).toEqual([[], undefined]);
  });

  it('a server that rejects the connection offers no stop', async () => {
    const { world, findStop } = await startServer();
    world.rejects = 'initialize';
    expect(await findStop()).toBeUndefined();
  });
});
