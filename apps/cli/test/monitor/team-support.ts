import { writeFileSync } from 'node:fs';

import { connect } from '@aepkit/client';
import { RESPOND } from '@aepkit/client/internal/control';
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import { createClient } from '@aepkit/model/api/client';
import { type MonitorValues, startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildWire, type EventOverrides, tempDir } from '@aepkit/testkit';
import { onTestFinished } from 'vitest';

import { asOwner, ndjson, post } from './support.js';

const TOKENS = {
  'ann-laptop': 'emit person=ann',
  'ann-new': 'emit person=ann',
  'ann-phone': 'observe,control person=ann only=own',
  'bob-laptop': 'emit person=bob',
  'bob-phone': 'observe,control person=bob only=own',
  lead: 'observe,control',
};

/** Name of a token of a {@link Team}. */
export type Member = keyof typeof TOKENS;

/** A central monitor, with a token for each {@link Member}. */
export type Team = Awaited<ReturnType<typeof startTeam>>;

/** Returns the secret of a token. */
export const tokenOf = (name: Member): string => `token-of-${name}-0123456789`;

/** Returns the header with a token. */
export const as = (name: Member) => ({ authorization: `Bearer ${tokenOf(name)}` });

/** Returns an Event of a session that happens now. */
export function happen(
  session: string,
  seq: number | undefined,
  more: EventOverrides = {},
): WireEvent {
  return buildWire({
    session,
    seq,
    agent: 'codex',
    capture: 'redacted',
    time: new Date().toISOString(),
    ...more,
  });
}

/** Returns a request with the id `<session>-request`, which aepkit can answer. */
export function buildRequest(session: string, seq: number, prompt = 'Run make?'): WireEvent {
  const options = ['Allow', 'Deny'].map((label) => ({ id: label.toLowerCase(), label }));
  return happen(session, seq, {
    id: `${session}-request`,
    type: 'attention.requested',
    data: { kind: 'permission', prompt, options, respond_via: ['control'] },
  });
}

/** Starts a {@link Team}. */
export async function startTeam(values: Partial<MonitorValues> = {}) {
  const dir = await tempDir();
  const lines = Object.entries(TOKENS).map(([name, rights]) => {
    const [scopes, ...limits] = rights.split(' ');
    return [name, scopes, tokenOf(name as Member), ...limits].join(' ');
  });
  writeFileSync(dir.file('tokens'), lines.join('\n'), { mode: 0o600 });
  const monitor = await startMonitor({
    port: 0,
    data: dir.file('data'),
    spool: 'off',
    'shutdown-ms': 50,
    'token-file': dir.file('tokens'),
    ...values,
  });
  const { url } = monitor;
  const ownerToken = (await asOwner(monitor)).authorization.slice('Bearer '.length);
  const api = (name: Member) => createClient({ url, token: tokenOf(name) });

  return {
    url,
    dir,
    api,
    owner: createClient({ url, token: ownerToken }),
    send: (name: Member, ...events: WireEvent[]) => post(url, ndjson(events), as(name)),

    /** Returns the id that the monitor has given to a session. */
    async idOf(session: string): Promise<number> {
      const { sessions } = await api('lead').call('GET /api/sessions', { prefix: session });
      return sessions[0]?.sessionId ?? 0;
    },

    /** Connects an agent that accepts answers, until the test ends. */
    connectAgent(name: Member, onCommand: (command: AepEvent) => void) {
      const socket = connect(url, {
        token: tokenOf(name),
        role: 'emitter',
        identity: { agent: 'codex', instance: name },
        capabilities: { control: { accepts: [RESPOND] } },
        onCommand: ({ event }) => onCommand(event),
      });
      onTestFinished(() => socket.close());
      return socket;
    },

    /** Sends a command on a WebSocket, and returns the error frame that answers it. */
    sendCommand(name: Member, command: WireEvent): Promise<unknown> {
      const socket = new WebSocket(
        `${url.replace('http', 'ws')}/socket?access_token=${tokenOf(name)}`,
      );
      onTestFinished(() => socket.close());
      socket.addEventListener('open', () => {
        socket.send(JSON.stringify({ type: 'hello', versions: ['0.1'], role: 'consumer' }));
        socket.send(command.json);
      });
      return new Promise((resolve) => {
        socket.addEventListener('message', ({ data }) => {
          const frame = JSON.parse(data as string) as { type: string };
          if (frame.type === 'error') resolve(frame);
        });
      });
    },

    async close(): Promise<void> {
      await monitor.close();
      await dir.remove();
    },
  };
}
