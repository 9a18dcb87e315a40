// Lets servers take turns at the same work, and compares their processor time. It needs Linux.
//
// A job takes a server, and returns a round: a function that resolves to its number of Events.
import { size } from '@aepkit/bench-kit';

import { readTreeCpu } from './program.mjs';

const ROUNDS = size(10, 1);

/**
 * Returns each server's processor time per Event by its name, in microseconds. It includes the
 * garbage that a server collects while the others take their turns.
 *
 * V8 keeps compiling a server for about 20,000 requests, which `warmUp` rounds must exceed.
 */
export async function measure(servers, { job, warmUp = 5 }) {
  const sides = [];
  for (const server of servers) sides.push({ server, events: 0, run: await job(server) });
  for (let round = 0; round < size(warmUp, 0); round += 1) for (const { run } of sides) await run();

  for (const side of sides) side.before = readTreeCpu(side.server.pid);
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const side of round % 2 === 0 ? sides : sides.toReversed()) {
      side.events += await side.run();
    }
  }
  return Object.fromEntries(
    sides.map(({ server, before, events }) => [
      server.name,
      (1e6 * (readTreeCpu(server.pid) - before)) / events,
    ]),
  );
}
