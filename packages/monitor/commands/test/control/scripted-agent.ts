import { connect } from '@aepkit/client';
import { type AepEvent, createId } from '@aepkit/envelope';
import { buildWire, type EventOverrides, tempDir } from '@aepkit/testkit';
import { afterAll, onTestFinished } from 'vitest';

import { aepIn, startMonitor } from '../support.js';

/** Returns the Events with which an agent reacts to a command. */
export type React = (command: AepEvent) => readonly EventOverrides[];

export const accept = ({ id }: AepEvent): EventOverrides => ({
  type: 'control.accepted',
  cause: id,
  data: undefined,
});

export const reject = ({ id }: AepEvent, reason: string): EventOverrides => ({
  type: 'control.rejected',
  cause: id,
  data: { reason },
});

const ACCEPTS = ['control.cancel', 'control.pause', 'control.resume', 'control.attention.respond'];

/** Starts a monitor for a test file. Each test connects agents with sessions of their own. */
export async function startWorld() {
  const home = await tempDir();
  const aep = aepIn(home.path);
  const { stdout } = await aep.run('access create-token laptop --scope emit'.split(' '));
  const token = stdout.trim();
  const monitor = await startMonitor(aep);
  afterAll(() => monitor.close().then(home.remove));

  async function connectAgent(
    react: React = (command) => [accept(command)],
    { agent = 'bot', session = createId() } = {},
  ) {
    const commands: AepEvent[] = [];
    const source = `aep://test/agent/${agent}/session/${session}`;
    let seq = 0;
    const client = connect(monitor.url, {
      token,
      role: 'emitter',
      identity: { agent },
      capabilities: { control: { accepts: ACCEPTS } },
      onCommand({ event }) {
        commands.push(event);
        void emit(...react(event));
      },
    });
    onTestFinished(() => client.close());

    async function emit(...events: readonly EventOverrides[]): Promise<void> {
      const common = {
        source,
        agent,
        session,
        capture: 'redacted',
        time: new Date().toISOString(),
      };
      await client.send(
        events.map((event) =>
          buildWire({ ...common, id: createId(), seq: seq++, data: {}, ...event }),
        ),
      );
    }

    await emit({ type: 'session.started' }, { type: 'run.started', run: 'r1' });
    return { session, commands, emit };
  }

  return { aep, connectAgent };
}
