import type { AepEvent, WireEvent } from '@aepkit/envelope';
import { buildWire, tick } from '@aepkit/testkit';

import {
  type CommandHandler,
  createEmitter,
  type Emitter,
  type EmitterIssue,
  type EmitterOptions,
  memoryTransport,
  type Session,
  type TransportPeer,
} from '../src/index.js';
import { SESSION_COMMANDS } from '../src/options.js';

export const ACCEPTS = [
  'control.cancel',
  'control.pause',
  'control.attention.respond',
  'x.acme.control.reboot',
];

/** An emitter with a session, and what the test needs to command it. */
export interface Target {
  readonly emitter: Emitter;
  readonly session: Session;
  readonly peer: TransportPeer;
  readonly issues: readonly EmitterIssue[];
  readonly wires: readonly WireEvent[];
  command(overrides?: Record<string, unknown>): WireEvent;
  deliver(...commands: readonly WireEvent[]): Promise<void>;
  events(): AepEvent[];
}

/** An emitter whose transport hands it commands when the test says so. */
export async function target(
  onCommand: CommandHandler | undefined,
  options: Partial<EmitterOptions> = {},
  name?: string,
): Promise<Target> {
  const memory = memoryTransport();
  let peer: TransportPeer | undefined;
  const transport = {
    ...memory,
    send: memory.send.bind(memory),
    attach: (given: TransportPeer) => void (peer = given),
  };
  const issues: EmitterIssue[] = [];
  const emitter = createEmitter({
    agent: 'agent',
    host: 'host',
    transport,
    batchDelayMs: 0,
    accepts: ACCEPTS,
    ...(onCommand === undefined ? {} : { onCommand }),
    onIssue: (issue) => issues.push(issue),
    ...options,
  });
  const session = await emitter.session(name);
  const command = (overrides: Record<string, unknown> = {}): WireEvent =>
    buildWire({
      type: 'control.pause',
      seq: undefined,
      data: undefined,
      agent: 'human',
      source: 'x:human',
      session: session.name,
      id: 'c1',
      ...overrides,
    });
  const deliver = async (...commands: readonly WireEvent[]): Promise<void> => {
    for (const each of commands) peer!.onCommand!(each);
    await tick();
    await emitter.flush();
  };
  return {
    emitter,
    session,
    peer: peer!,
    issues,
    command,
    deliver,
    wires: memory.events,
    events: () => memory.events.map(({ event }) => event),
  };
}

/** An emitter that obeys commands without `onCommand`. */
export async function agent(options: Partial<EmitterOptions> = {}) {
  const program = await target(undefined, {
    accepts: SESSION_COMMANDS,
    ceiling: 'full',
    ...options,
  });
  let commands = 0;
  const send = async (type: string, more: object = {}) => {
    commands += 1;
    const id = `c${commands}`;
    await program.deliver(
      program.command({ type: `control.${type}`, id, capture: 'full', ...more }),
    );
  };
  const answer = async (answer: object) => {
    await tick();
    await send('attention.respond', { subject: program.session.openRequests[0], data: { answer } });
  };
  const sent = async (prefix = '') => {
    await program.emitter.flush();
    return program.events().filter(({ type }) => type.startsWith(prefix));
  };
  return { ...program, send, answer, sent };
}

/** The acks among Events. */
export const acks = (events: readonly AepEvent[]): AepEvent[] =>
  events.filter(({ type }) => type === 'control.accepted' || type === 'control.rejected');
