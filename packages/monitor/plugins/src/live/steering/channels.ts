// Picks a stop or pause channel for a session, from those that its adapter declares.
import { formatTicket, type PausePoint, PLUGIN_HOOK } from '@aepkit/adapters/kit';
import type { Agent } from '@aepkit/agents';

import type { LiveSession } from '../session/live-session.js';
import type { FindTerminal } from '../terminal/index.js';
import { findStopChannel, type StopChannel } from './stop-channel.js';

export interface ChannelsDeps {
  readonly agent: Agent | undefined;
  readonly session: Pick<LiveSession, 'name' | 'running' | 'plugin' | 'tracker'>;
  readonly findTerminal: FindTerminal;
}

export class Channels {
  readonly #deps: ChannelsDeps;
  /** The process that runs unattended. The user may later resume the session in another one. */
  #unattended: { readonly process: string | undefined } | undefined;

  constructor(deps: ChannelsDeps) {
    this.#deps = deps;
  }

  /** Returns undefined if the agent can't wait at this hook. */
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
    if (this.#unattended !== undefined && this.#unattended.process === running.process) {
      return false;
    }
    const pausePoints = Object.values(agent?.steering?.pausePoints ?? {});
    return this.#hasPlugin() || pausePoints.some(({ pauses }) => pauses === true);
  }

  /** Returns whether a held call can be denied without ending the turn. */
  canDeny(): boolean {
    const { plugin = false, pausePoints = {} } = this.#deps.agent?.steering ?? {};
    return plugin || Object.values(pausePoints).some(({ deny }) => deny !== undefined);
  }

  /** Only a hook at an armed pause point can tell us that the session is unattended. */
  markAsUnattended(): void {
    this.#unattended = { process: this.#deps.session.running?.process };
  }

  /** Tells a plugin to wait at its pause point. Hooks are told in the response to their call. */
  async armPausePoint(): Promise<void> {
    if (!this.#hasPlugin()) return;
    const { name, plugin } = this.#deps.session;
    await plugin.send({ type: 'gate', ticket: formatTicket({ ...name, hook: PLUGIN_HOOK }) });
  }

  /** Shows a message in the terminal, if the agent has our plugin. */
  async showNotice(text: string): Promise<void> {
    if (this.#hasPlugin()) await this.#deps.session.plugin.send({ type: 'notice', text });
  }

  /** Returns how the turn can be ended. Never rejects. */
  async findStop(): Promise<StopChannel | undefined> {
    const { agent, session, findTerminal } = this.#deps;
    const { name, running, plugin } = session;
    if (agent === undefined || running === undefined) return undefined;
    return await findStopChannel({
      agent,
      session: name.session,
      account: session.tracker?.transcript?.account,
      stopPlugin: this.#hasPlugin() ? () => plugin.send({ type: 'stop' }) : undefined,
      findPane: () => findTerminal(name, { isForTurn: true }),
    });
  }

  #hasPlugin(): boolean {
    const { agent, session } = this.#deps;
    return agent?.steering?.plugin === true && session.plugin.isListening();
  }
}
