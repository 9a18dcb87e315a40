// Picks a stop or pause channel for a session, from those that its adapter declares.
import { join } from 'node:path';

import type { PausePoint } from '@aepkit/adapter-kit';
import { type Agent, agentFolder } from '@aepkit/agents';
import { formatTicket } from '@aepkit/hook-client/protocol';

import type { LiveSession } from '../session/live-session.js';
import type { SessionName } from '../session/session-name.js';
import {
  acceptsKeystrokes,
  type FindTerminal,
  sendKeystroke,
  type SessionPane,
} from '../terminal/index.js';
import { withServer } from './agent-server.js';

/** The hook name that stands for the pause point of a plugin. */
const PLUGIN_HOOK = '';

/** A channel that can end a turn. */
export interface StopChannel {
  /** `after-call`: at the next pause point. The call that runs now ends first. */
  readonly when: 'now' | 'after-call';
  /**
   * Asks the agent to end a turn. Only its later Events show whether it does. May reject.
   *
   * @param isOpen checked at the last moment, because a key or a message cannot name its turn
   */
  readonly interrupt: (run: string, isOpen: () => boolean) => Promise<unknown>;
}

export interface ChannelsDeps {
  readonly agent: Agent | undefined;
  readonly session: Pick<LiveSession, 'name' | 'running' | 'plugin'>;
  readonly findTerminal: FindTerminal;
}

/** The channels through which one session is stopped and paused. */
export class Channels {
  readonly #deps: ChannelsDeps;
  /** The process that no person attends. A person can resume the session in another one. */
  #unattended: { readonly process: string | undefined } | undefined;

  constructor(deps: ChannelsDeps) {
    this.#deps = deps;
  }

  /** Returns the pause point at a hook. Undefined if the agent does not wait there. */
  findPausePoint(hook: string): PausePoint | undefined {
    const { plugin, pausePoints = {} } = this.#deps.agent?.steering ?? {};
    if (hook === PLUGIN_HOOK) return plugin === true ? { pauses: true } : undefined;
    return Object.hasOwn(pausePoints, hook) ? pausePoints[hook] : undefined;
  }

  /** Returns whether the agent would wait before its next call. */
  canPause(): boolean {
    const { agent, session } = this.#deps;
    const { running } = session;
    if (running === undefined) return false;
    if (this.#unattended !== undefined && this.#unattended.process === running.process)
      return false;
    const pausePoints = Object.values(agent?.steering?.pausePoints ?? {});
    return this.#hasPlugin() || pausePoints.some(({ pauses }) => pauses === true);
  }

  /** Notes that no person attends the session. Only its hook can tell, at an armed pause point. */
  markAsUnattended(): void {
    this.#unattended = { process: this.#deps.session.running?.process };
  }

  /**
   * Tells a plugin to wait at its pause point. A hook learns that from the response to its call.
   */
  async armPausePoint(): Promise<void> {
    if (!this.#hasPlugin()) return;
    const { name, plugin } = this.#deps.session;
    await plugin.send({ type: 'gate', ticket: formatTicket({ ...name, hook: PLUGIN_HOOK }) });
  }

  /** Returns the fastest channel that can end the turn. Never rejects. */
  async findStop(): Promise<StopChannel | undefined> {
    const { agent, session } = this.#deps;
    const { name, running, plugin } = session;
    if (agent === undefined || running === undefined) return undefined;
    if (this.#hasPlugin()) {
      return {
        when: 'now',
        interrupt: async (_run, isOpen) => isOpen() && (await plugin.send({ type: 'stop' })),
      };
    }

    const interrupt = (await findServer(agent, name)) ?? (await this.#findKey(agent));
    if (interrupt !== undefined) return { when: 'now', interrupt };
    const pausePoints = Object.values(agent.steering?.pausePoints ?? {});
    if (pausePoints.every(({ stop }) => stop === undefined)) return undefined;
    return { when: 'after-call', interrupt: () => Promise.resolve() };
  }

  async #findKey({ steering }: Agent) {
    const key = steering?.stopKeystroke;
    if (key === undefined) return undefined;
    if ((await this.#findPane())?.readState() === undefined) return undefined;
    return async (_run: string, isOpen: () => boolean): Promise<void> => {
      // Look again: by now, the pane may run something else. In an idle agent, the key can open a
      // menu.
      const pane = await this.#findPane();
      if (pane?.readState() === 'active' && isOpen()) await sendKeystroke(pane, key);
    };
  }

  async #findPane(): Promise<SessionPane | undefined> {
    const pane = await this.#deps.findTerminal(this.#deps.session.name);
    return pane !== undefined && (await acceptsKeystrokes(pane)) ? pane : undefined;
  }

  #hasPlugin(): boolean {
    const { agent, session } = this.#deps;
    return agent?.steering?.plugin === true && session.plugin.isListening();
  }
}

/** Returns how to interrupt a session, if the server of its agent runs it. */
async function findServer({ steering, hookSettings }: Agent, { session }: SessionName) {
  const server = steering?.server;
  if (server === undefined) return undefined;
  const path = join(agentFolder(hookSettings), server.socket);
  const runs = await withServer(path, (call) => server.runs(call, session)).catch(() => false);
  if (!runs) return undefined;
  return (run: string): Promise<unknown> =>
    withServer(path, async (call) => {
      return (await server.runs(call, session)) && (await server.stop(call, session, run));
    });
}
