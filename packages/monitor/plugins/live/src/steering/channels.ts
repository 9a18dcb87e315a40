// Picks a stop or pause channel for a session, from those that its adapter declares.
import { join } from 'node:path';

import type { PausePoint } from '@aepkit/adapter-kit';
import { type Agent, agentFolder } from '@aepkit/agents';
import { formatTicket } from '@aepkit/hook-client/protocol';
import { BoundedMap } from '@aepkit/utils';

import {
  type AgentPlugins,
  type LiveSessionInfo,
  type LiveSessions,
  type PausePointId,
  type SessionName,
  toSessionKey,
} from '../hooks/index.js';
import {
  acceptsKeystrokes,
  type FindTerminal,
  sendKeystroke,
  type SessionPane,
} from '../terminal/index.js';
import { withServer } from './agent-server.js';

/** Sessions that are remembered as unattended. */
const MAX_UNATTENDED = 1000;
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

/** Dependencies of {@link Channels}. */
export interface ChannelsDeps {
  /** By name. */
  readonly agents: ReadonlyMap<string, Agent>;
  readonly live: LiveSessions;
  readonly plugins: AgentPlugins;
  readonly findTerminal: FindTerminal;
}

/** The channels through which live sessions are stopped and paused. */
export class Channels {
  readonly #deps: ChannelsDeps;
  /** By session: the process that no person attends. A person can resume it in another one. */
  readonly #unattended = new BoundedMap<Pick<LiveSessionInfo, 'process'>>(MAX_UNATTENDED);

  constructor(deps: ChannelsDeps) {
    this.#deps = deps;
  }

  /** Returns the pause point at a hook. Undefined if the agent does not wait there. */
  findPausePoint({ agent, hook }: PausePointId): PausePoint | undefined {
    const { plugin, pausePoints = {} } = this.#deps.agents.get(agent)?.steering ?? {};
    if (hook === PLUGIN_HOOK) return plugin === true ? { pauses: true } : undefined;
    return Object.hasOwn(pausePoints, hook) ? pausePoints[hook] : undefined;
  }

  /** Returns whether the agent would wait before its next call. */
  canPause(name: SessionName): boolean {
    const { agents, live } = this.#deps;
    const session = live.find(name);
    if (session === undefined) return false;
    const unattended = this.#unattended.get(toSessionKey(name));
    if (unattended !== undefined && unattended.process === session.process) return false;
    const pausePoints = Object.values(agents.get(name.agent)?.steering?.pausePoints ?? {});
    return this.#hasPlugin(name) || pausePoints.some(({ pauses }) => pauses === true);
  }

  /** Notes that no person attends a session. Only its hook can tell, at an armed pause point. */
  markAsUnattended(name: SessionName): void {
    this.#unattended.set(toSessionKey(name), { process: this.#deps.live.find(name)?.process });
  }

  /**
   * Tells a plugin to wait at its pause point. A hook learns that from the response to its call.
   */
  async armPausePoint(name: SessionName): Promise<void> {
    if (!this.#hasPlugin(name)) return;
    const ticket = formatTicket({ ...name, hook: PLUGIN_HOOK });
    await this.#deps.plugins.send(name, { type: 'gate', ticket });
  }

  /** Returns the fastest channel that can end a session's turn. Never rejects. */
  async findStop(name: SessionName): Promise<StopChannel | undefined> {
    const { agents, live, plugins } = this.#deps;
    const agent = agents.get(name.agent);
    if (agent === undefined || live.find(name) === undefined) return undefined;
    if (this.#hasPlugin(name)) {
      return {
        when: 'now',
        interrupt: async (_run, isOpen) => isOpen() && (await plugins.send(name, { type: 'stop' })),
      };
    }

    const interrupt = (await findServer(agent, name)) ?? (await this.#findKey(agent, name));
    if (interrupt !== undefined) return { when: 'now', interrupt };
    const pausePoints = Object.values(agent.steering?.pausePoints ?? {});
    if (pausePoints.every(({ stop }) => stop === undefined)) return undefined;
    return { when: 'after-call', interrupt: () => Promise.resolve() };
  }

  async #findKey({ steering }: Agent, name: SessionName) {
    const key = steering?.stopKeystroke;
    if (key === undefined) return undefined;
    if ((await this.#findPane(name))?.readState() === undefined) return undefined;
    return async (_run: string, isOpen: () => boolean): Promise<void> => {
      // Look again: by now, the pane may run something else. In an idle agent, the key can open a
      // menu.
      const pane = await this.#findPane(name);
      if (pane?.readState() === 'active' && isOpen()) await sendKeystroke(pane, key);
    };
  }

  async #findPane(name: SessionName): Promise<SessionPane | undefined> {
    const pane = await this.#deps.findTerminal(name);
    return pane !== undefined && (await acceptsKeystrokes(pane)) ? pane : undefined;
  }

  #hasPlugin(name: SessionName): boolean {
    const { agents, plugins } = this.#deps;
    return agents.get(name.agent)?.steering?.plugin === true && plugins.isListening(name);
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
