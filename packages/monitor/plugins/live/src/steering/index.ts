// To follow a stop, start in `commands.ts`.
import type { Principal } from '@aepkit/access';
import { AGENTS } from '@aepkit/agents';
import { callbackSink } from '@aepkit/hub';
import { definePlugin, defineService } from '@aepkit/plugin';
import { API } from '@aepkit/plugin-core';
import { HISTORY } from '@aepkit/storage';

import { AGENT_PLUGINS, HOOK_CONTROL, LIVE_SESSIONS, type SessionName } from '../hooks/index.js';
import { FIND_TERMINAL } from '../terminal/index.js';
import { Channels } from './channels.js';
import { createCommandHandler } from './commands.js';
import { reportRelease } from './recover.js';
import { commandRoutes } from './routes.js';
import type { PauseQuestion } from './steered-turn.js';
import { Steerer } from './steerer.js';

export type { PauseQuestion } from './steered-turn.js';

/** Lets a plugin pause an agent, and ask a person about it. */
export interface Pauses {
  /** Returns whether a session could wait now, and is not yet asked to stop or pause. */
  canAsk(name: SessionName): boolean;
  /**
   * Pauses the agent before its next call of this run, and then asks whether to continue. Does
   * nothing unless `canAsk` is true. If the run ends first, nobody is asked.
   */
  ask(name: SessionName, run: string, question: PauseQuestion): void;
}

/** See {@link Pauses}. Undefined if collectors share a database. */
export const PAUSES = defineService<Pauses | undefined>('@aepkit/plugin-live/pauses');

const PRINCIPAL: Principal = {
  name: 'steering',
  scopes: new Set(['observe']),
  authenticated: true,
};

/**
 * Takes `control.cancel`, `control.pause` and `control.resume` for the agents of the owner, and
 * adds the routes at `/api/sessions/{sessionId}/commands`.
 */
export const steeringPlugin = definePlugin({
  name: 'steering',
  needs: {
    api: API,
    history: HISTORY,
    control: HOOK_CONTROL,
    live: LIVE_SESSIONS,
    plugins: AGENT_PLUGINS,
    findTerminal: FIND_TERMINAL,
  },
  provides: [PAUSES],
  async setup(host, _values, { api, history, control, live, plugins, findTerminal }) {
    const { id: instance, hub, log } = host;
    const loaded = await Promise.all([...AGENTS.values()].map((load) => load()));
    const agents = new Map(loaded.map((agent) => [agent.adapter.agent, agent]));
    const channels = new Channels({ agents, live, plugins, findTerminal });
    commandRoutes(api, { history, hub, instance, channels });
    if (control === undefined) {
      host.provide(PAUSES, undefined);
      return undefined;
    }

    const steerer = new Steerer({ control, live, channels, log });
    control.setPauseController(steerer);
    control.addCommandHandler(createCommandHandler({ agents, steerer, channels }));
    const canAsk = (name: SessionName): boolean =>
      steerer.find(name) === undefined && channels.canPause(name);
    host.provide(PAUSES, {
      canAsk,
      ask(name, run, question) {
        if (canAsk(name)) steerer.pause(name, run, undefined, question);
      },
    });

    const sink = callbackSink((event) => steerer.noteEnd(event));
    const connection = hub.connect({ sink, principal: PRINCIPAL, positions: false });
    const type = ['run.finished', 'run.failed', 'run.cancelled'];
    connection.subscribe({ id: 'ends', filter: { value: { type } } });

    return {
      async start() {
        const left = live.list().filter((name) => steerer.find(name) === undefined);
        await Promise.all(left.map((name) => reportRelease(name, history, control))).catch(
          (error: unknown) => log.warn({ err: error }, 'cannot store that paused agents continue'),
        );
      },
      async stop() {
        connection.close();
        await steerer.close();
      },
    };
  },
});
