import { type HookStatus, sendProbe } from '@aepkit/agents/hooks';
import { formatDuration } from '@aepkit/model/activity';
import type { HookState } from '@aepkit/model/api';
import type { Client } from '@aepkit/model/api/client';
import { type Finding, ok, problem, warning } from '@aepkit/plugin/doctor';

/** An agent's installed hooks, which have no known problems. */
export interface WorkingHooks {
  readonly agent: string;
  readonly status: HookStatus;
  readonly isOfProject: boolean;
  /** The hook folder of the user's monitor. */
  readonly ownFolder: string;
}

/**
 * Sends a test call through the hooks, and reports when the agent last made one. Yields nothing if
 * the monitor is unreachable or doesn't accept hook calls.
 */
export async function* checkArrival(
  api: Pick<Client, 'call'> | undefined,
  { agent, status: { title, file, hooks }, isOfProject, ownFolder }: WorkingHooks,
): AsyncGenerator<Finding> {
  const [hook] = hooks;
  if (api === undefined || hook === undefined || (await readState(api, agent)) === undefined) {
    return;
  }

  const probe = await sendProbe(agent, hook, { file, isOfProject, ownFolder });
  const state = await readState(api, agent);
  if (state === undefined) return;

  if (probe === undefined) {
    yield warning(
      `${title}'s hooks in ${file} run another copy of aepkit, so they weren't tested`,
      `Run: aep agents connect ${agent}${isOfProject ? ' --project' : ''}`,
    );
  } else if (state.lastProbe !== probe) {
    yield problem(
      `a test call through ${title}'s hooks didn't reach the monitor`,
      `Run: aep agents connect ${agent}. If that doesn't help, check the AEP_URL and AEP_DATA variables.`,
    );
    return;
  }

  if (state.lastCallAt === null) {
    yield warning(
      `${title} hasn't made a hook call yet, although its hooks work`,
      `Restart ${title} and send a prompt. If this persists, it isn't running the hooks: see aep agents list ${agent}`,
    );
    return;
  }
  const age = formatDuration(Date.now() - state.lastCallAt);
  yield ok(`${title} is connected. Its last hook call was ${age} ago`);
  yield* checkSignals(title, state);
}

/** Checks the signals that detect Esc, "No" and crashes, which hooks don't report. */
function* checkSignals(title: string, { signals }: HookState): Generator<Finding> {
  const listSignals = (works: boolean): string =>
    signals
      .filter((each) => each.works === works)
      .map(({ signal }) => signal)
      .join(', ');
  const working = listSignals(true);
  const broken = listSignals(false);

  if (working !== '') yield ok(`these ${title} signals work besides its hooks: ${working}`);
  if (broken !== '') {
    yield warning(
      `these ${title} signals did not work in its latest session: ${broken}. Results can be missing, and its state can be wrong after Esc or a crash`,
      "That's normal for a script or a container. Otherwise, update aepkit.",
    );
  }
  if (working + broken === '') {
    yield ok(`${title}'s other signals will be checked during its next turn`);
  }
}

async function readState(api: Pick<Client, 'call'>, agent: string): Promise<HookState | undefined> {
  // A separate check reports why the monitor is unreachable.
  const response = await api.call('GET /api/agents').catch(() => undefined);
  return response?.agents.find((each) => each.agent === agent)?.hooks;
}
