// Tracks each launch, from the caller's request to the resulting session.
import type { Launch, LaunchObstacle } from '@aepkit/api';
import { withTilde } from '@aepkit/config/folders';
import type { Log } from '@aepkit/plugin';
import { BoundedMap, delay, serial, systemTimers } from '@aepkit/utils';

import type { SessionName } from '../shared/session-name.js';
import {
  closePrivateTerminal,
  listPrivateTerminals,
  type PrivateTerminal,
  readPrivateTerminal,
} from '../terminal/private-terminal.js';
import { type TypeOutcome, typePrompt } from './first-prompt.js';
import { obstacle, refuse } from './obstacles.js';
import { type StartableAgent, startAgent } from './start-agent.js';

const MAX_RUNNING = 10;
const MAX_PER_HOUR = 30;
const HOUR_MS = 3_600_000;
const MAX_REMEMBERED = 200;
/** How long the user has to answer a startup dialog. */
const MAX_WAIT_MS = 600_000;
/** How long an agent has to report its session after receiving the prompt. */
const REPORT_TIMEOUT_MS = 60_000;
const POLL_INTERVAL_MS = 500;

/** A launch whose agent, folder and prompt have been validated. */
export interface LaunchPlan {
  readonly agent: StartableAgent;
  readonly folder: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly prompt: string | undefined;
  /** The agent's id for the session to resume. */
  readonly session?: string;
  readonly continues?: number | undefined;
  readonly startedBy?: string | undefined;
  /** Checked again just before the prompt is typed, which can be minutes later. */
  readonly isStillAllowed: () => boolean;
}

interface LaunchesDeps {
  readonly data: string;
  readonly isLive: (name: SessionName) => boolean;
  readonly findSessionId: (name: SessionName) => Promise<number | undefined>;
  readonly log: Log;
}

export class Launches {
  readonly #deps: LaunchesDeps;
  readonly #launches = new BoundedMap<Launch>(MAX_REMEMBERED);
  /** By terminal socket. */
  readonly #followers = new Map<string, Promise<void>>();
  /** Starts are serialized, so that concurrent ones can't exceed a limit or run twice. */
  readonly #startQueue = serial();
  /** Prompts are serialized too, since the `Matcher` may only have their order to go by. */
  readonly #promptQueue = serial();
  readonly #closing = new AbortController();
  #startTimes: number[] = [];

  constructor(deps: LaunchesDeps) {
    this.#deps = deps;
  }

  get(id: string): Launch | undefined {
    return this.#launches.get(id);
  }

  /** Returns the limit that another start would exceed. */
  checkLimits(terminals: readonly PrivateTerminal[]): LaunchObstacle | undefined {
    if (terminals.filter(({ isRemote }) => isRemote).length >= MAX_RUNNING) {
      const message = `${MAX_RUNNING} sessions that were started from here are still open. End one of them first.`;
      return obstacle('too-many', message);
    }
    this.#startTimes = this.#startTimes.filter((time) => performance.now() - time < HOUR_MS);
    if (this.#startTimes.length < MAX_PER_HOUR) return undefined;
    const message = `aepkit starts at most ${MAX_PER_HOUR} sessions an hour. Try again later.`;
    return obstacle('too-many', message);
  }

  /**
   * Starts an agent, unless `id` has been used before.
   * @throws {@link RouteError} if `plan` refuses or a limit is reached.
   */
  start(id: string, plan: () => Promise<LaunchPlan>): Promise<Launch> {
    return this.#startQueue(async () => this.get(id) ?? (await this.#start(id, await plan())));
  }

  /** Waits until every start in flight has a terminal, and every typed prompt has a session. */
  async settle(): Promise<void> {
    await this.#startQueue(() => Promise.resolve());
    await this.#promptQueue(() => Promise.resolve());
  }

  /** Leaves the agents running. Prompts that weren't typed yet are lost. */
  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all(this.#followers.values());
  }

  async #start(id: string, plan: LaunchPlan): Promise<Launch> {
    const { agent, folder } = plan;
    const socket = await this.#openTerminal(plan);
    const launch: Launch = {
      id,
      agent: agent.name,
      folder: withTilde(folder),
      state: 'starting',
      sessionId: null,
      message: null,
      attachCommand: (await readPrivateTerminal(socket))?.pane.attachCommand ?? null,
    };
    const update = (changes: Partial<Launch>) => this.#launches.set(id, { ...launch, ...changes });
    update({});
    const follower = this.#follow(socket, plan, update).catch((error: unknown) => {
      this.#deps.log.warn({ err: error, agent: agent.name }, 'cannot follow a starting agent');
      update(failed(`${agent.title} may not have received your prompt. Check its terminal.`));
    });
    this.#followers.set(
      socket,
      follower.finally(() => this.#followers.delete(socket)),
    );
    return launch;
  }

  async #openTerminal(plan: LaunchPlan): Promise<string> {
    const { agent, folder, session, continues, startedBy, args, env } = plan;
    const { data } = this.#deps;
    const limit = this.checkLimits(await listPrivateTerminals(data));
    if (limit !== undefined) refuse(limit);
    this.#startTimes.push(performance.now());
    const options = { folder, session, continues, startedBy, args, env, isRemote: true };
    return await startAgent(data, agent, options);
  }

  async #follow(socket: string, plan: LaunchPlan, update: (changes: Partial<Launch>) => void) {
    const { agent, prompt, isStillAllowed } = plan;
    const signal = AbortSignal.any([this.#closing.signal, AbortSignal.timeout(MAX_WAIT_MS)]);
    const message = `${agent.title} is waiting in its terminal, probably for a login or for you to trust the folder. Attach to answer it.`;
    let session = plan.session;
    const outcome = await typePrompt(socket, agent.startup, {
      prompt,
      signal,
      onPoll: (isStalled) => update(isStalled ? { state: 'waiting', message } : {}),
      guard: (type) =>
        this.#promptQueue(async () => {
          if (!isStillAllowed() || !(await type())) return false;
          session = await this.#waitForSession(socket, agent.name);
          return true;
        }),
    });

    const name = session === undefined ? undefined : { agent: agent.name, session };
    const sessionId =
      outcome === 'done' ? name && (await this.#deps.findSessionId(name)) : undefined;
    if (sessionId !== undefined) update({ state: 'started', sessionId });
    else if (!this.#closing.signal.aborted) update(await giveUp(socket, plan, outcome));
  }

  async #waitForSession(socket: string, agent: string): Promise<string | undefined> {
    const signal = AbortSignal.any([this.#closing.signal, AbortSignal.timeout(REPORT_TIMEOUT_MS)]);
    do {
      const terminal = await readPrivateTerminal(socket);
      if (terminal === undefined || terminal.exitCode !== undefined) break;
      const { session } = terminal;
      if (session !== undefined && this.#deps.isLive({ agent, session })) return session;
    } while (await delay(systemTimers, POLL_INTERVAL_MS, signal));
    return undefined;
  }
}

/** Closes a terminal that nobody has used, so that it doesn't count towards the limit. */
async function giveUp(socket: string, plan: LaunchPlan, outcome: TypeOutcome) {
  const { title, startup } = plan.agent;
  const terminal = await readPrivateTerminal(socket);
  if (terminal === undefined || terminal.exitCode !== undefined) {
    const code = terminal === undefined ? '' : ` with code ${terminal.exitCode}`;
    const advice = `To see why, run ${startup.program} in ${withTilde(plan.folder)}.`;
    return { ...failed(`${title} exited${code}. ${advice}`), attachCommand: null };
  }
  if (outcome === 'done') {
    return failed(`${title} has your prompt, but hasn't reported a session. Run aep doctor.`);
  }

  const reason = plan.isStillAllowed()
    ? failed(`${title} never got as far as taking a prompt.`)
    : failed('Your prompt was not sent, because you may no longer start sessions.');
  if (terminal.usedAt !== undefined || !terminal.isRemote) return reason;
  await closePrivateTerminal(socket);
  return { ...reason, attachCommand: null };
}

function failed(message: string): Partial<Launch> {
  return { state: 'failed', message };
}
