// Plays one case, and gives the verdict.
import { createStage } from './stage.mjs';
import { BrokenScenario, SkippedScenario } from './wait.mjs';

/**
 * Returns `{ verdict, faults, log }`. The verdict is one of these:
 * - `pass`
 * - `FAIL`: aepkit is wrong.
 * - `BROKEN`: the agent did not do what the scenario assumes.
 * - `skip`: this machine lacks a program.
 * - `known`: aepkit is wrong, as the list of known failures says.
 * - `FIXED`: the case passes, and must be taken off that list.
 */
export async function play({ agent, scenario, knownFailure }, { path, isTraced }) {
  const isKnownToFail = knownFailure !== undefined;
  const t = createStage({ agent, scenario, path, isTraced, isKnownToFail });
  let isBroken = false;
  let isSkipped = false;
  try {
    await t.open();
    await scenario.run(t);
  } catch (error) {
    // After a fault of aepkit, the agent may well do something else than planned.
    isBroken = error instanceof BrokenScenario && t.faults.length === 0;
    isSkipped = error instanceof SkippedScenario;
    t.faults.push(error.message.replaceAll('\n', ' '));
  }
  const screen = (await t.terminal?.screen()) ?? '';
  const events = t.faults.length === 0 ? '' : await listEvents(t.aep);
  await t.close();

  const { faults } = t;
  const log = `${t.trace.text()}\n\n${screen.replace(/\s+\n/g, '\n')}\n${events}`;
  if (isSkipped) return { verdict: 'skip', faults, log };
  if (isBroken) return { verdict: 'BROKEN', faults, log };
  if (faults.length === 0) return { verdict: isKnownToFail ? 'FIXED' : 'pass', faults, log };
  return { verdict: isKnownToFail ? 'known' : 'FAIL', faults, log };
}

/** Returns a line for each stored Event. After a rare failure, these often show the cause. */
async function listEvents(aep) {
  const events = await aep.events().catch(() => []);
  return events.map(({ time, type, subject = '' }) => `${time} ${type} ${subject}`).join('\n');
}
