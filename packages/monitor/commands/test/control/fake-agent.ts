import { connect, type SocketClient } from '@aepkit/client';
import type { AepEvent } from '@aepkit/envelope';
import { startRelay } from '@aepkit/relay';
import { buildWire, tempDir } from '@aepkit/testkit';

import { aepIn, startMonitor } from '../support.js';

const TOKEN = 't'.repeat(43);
const ACCEPTS = ['control.cancel', 'control.pause', 'control.resume', 'control.attention.respond'];

/** Starts a monitor or a relay, and returns an `aep` that can control its agents. */
export async function startEndpoint(kind: 'monitor' | 'relay') {
  const home = await tempDir();
  const settings = { port: 0, token: TOKEN, 'shutdown-ms': 0 };
  const endpoint =
    kind === 'relay' ? await startRelay(settings) : await startMonitor(aepIn(home.path), settings);
  const clients: SocketClient[] = [];

  /** Connects an agent that accepts every command for its session, and records it. */
  function connectAgent(agent: string, session: string) {
    const source = `aep://h/agent/${agent}/session/${session}`;
    const commands: AepEvent[] = [];
    let seq = 0;
    const build = (fields: Parameters<typeof buildWire>[0]) =>
      buildWire({ session, source, agent, seq: seq++, data: {}, ...fields });
    const client = connect(new URL('/socket', endpoint.url), {
      token: TOKEN,
      role: 'emitter',
      identity: { agent },
      capabilities: { control: { accepts: ACCEPTS } },
      onCommand({ event }) {
        commands.push(event);
        void client.send([build({ type: 'control.accepted', cause: event.id })]);
      },
    });
    clients.push(client);

    /** Resolves with the id of the Event, once it is stored. */
    async function emit(fields: Parameters<typeof buildWire>[0]): Promise<string> {
      const wire = build(fields);
      await client.send([wire]);
      return wire.event.id;
    }
    return { commands, emit, close: () => client.close() };
  }

  return {
    url: endpoint.url,
    token: TOKEN,
    aep: aepIn(home.path, { AEP_URL: endpoint.url, AEP_TOKEN: TOKEN }),
    connectAgent,
    async [Symbol.asyncDispose]() {
      await Promise.all(clients.map((client) => client.close()));
      await endpoint.close();
      await home.remove();
    },
  };
}
