import { startRelay } from '@aepkit/relay';
import { RELAY } from '@aepkit/relay/internal';
import { vi } from 'vitest';

import {
  Context,
  loadRelayCommand,
  type Program,
  protocolCommands,
  runProgram,
} from '../src/index.js';
import { createTestHost, startInProcess, type TestHostOptions } from '../src/testing.js';

const PROGRAM: Program = {
  commands: {
    'Commands:': {
      ...protocolCommands,
      relay: (context) => loadRelayCommand(context, { ...RELAY, sources: { env: context.env } }),
    },
  },
};

/** Returns functions that run the protocol commands in this process, with this home folder. */
export function aepIn(home: string) {
  function start(args: readonly string[], { env, ...options }: TestHostOptions = {}) {
    return startInProcess((host) => runProgram(new Context(host), PROGRAM, args), {
      ...options,
      env: { HOME: home, USERPROFILE: home, ...env },
    });
  }
  return {
    start,
    /** Runs a command to its end. Standard input is empty by default. */
    run: (args: readonly string[], options?: TestHostOptions) =>
      start(args, { input: '', ...options }).exit,
  };
}

/** Runs a command, and returns how often it wrote to standard output. */
export async function countWrites(args: readonly string[]): Promise<number> {
  const host = createTestHost();
  const write = vi.spyOn(host.stdout, 'write');
  await runProgram(new Context(host), PROGRAM, args);
  return write.mock.calls.length;
}

/** Starts a relay that shows full content to local readers. */
export async function startEndpoint(settings: Parameters<typeof startRelay>[0] = {}) {
  const relay = await startRelay({ port: 0, 'local-read': 'full', 'shutdown-ms': 0, ...settings });
  return { url: relay.url, [Symbol.asyncDispose]: () => relay.close() };
}
