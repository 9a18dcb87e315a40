// The side of the collector of `protocol/gate.ts` in `@aepkit/hook-client`.
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { CLOSED_GATES_FILE, type GateResponse } from '@aepkit/hook-client/protocol';
import { ignoreErrors } from '@aepkit/utils';

import type { SessionName } from './services.js';

/** A hook of a session at which its agent waits for the collector. */
export interface GatePlace extends SessionName {
  /** Name of the hook. Empty for a plugin, which waits before a tool call. */
  readonly hook: string;
}

/** An agent that has come to a closed gate. */
export interface GateArrival extends GatePlace {
  /** How long it may wait, in milliseconds. 0 if no person attends it. */
  readonly waitMs: number;
  /** Aborts when it no longer waits. */
  readonly signal: AbortSignal;
}

/** Decides whether agents pass their gates. */
export interface Gatekeeper {
  /** Called for each hook call of the owner, so it has to be quick. */
  isClosed(place: GatePlace): boolean;
  /** Returns the verdict, within `waitMs`. Never rejects. */
  arrive(arrival: GateArrival): Promise<GateResponse>;
}

/** The {@link Gatekeeper} of a collector that steers no agent. */
export const OPEN_GATES: Gatekeeper = {
  isClosed: () => false,
  arrive: () => Promise.resolve({ verdict: 'go' }),
};

/** Creates or removes the file that says that a gate is closed. Never throws. */
export function markClosedGates(folders: readonly string[], isAnyClosed: boolean): void {
  for (const file of folders.map((folder) => join(folder, CLOSED_GATES_FILE))) {
    // Without the file, only a busy collector misses a call.
    ignoreErrors(() => (isAnyClosed ? writeFileSync(file, '') : rmSync(file, { force: true })));
  }
}

/** Returns the gate of a ticket. Undefined if the ticket is invalid. */
export function parseTicket(ticket: string): GatePlace | undefined {
  const [agent = '', hook = '', session] =
    ignoreErrors(() => ticket.split('/').map(decodeURIComponent)) ?? [];
  return session === undefined ? undefined : { agent, hook, session };
}
