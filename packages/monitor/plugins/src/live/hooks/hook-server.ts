import { rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';

import { hookFolder } from '@aepkit/agents/folders';
import {
  ARMED_FILE,
  type CommandSettings,
  pickStartVariables,
  PROOF_HEADER,
  writeCommandSettings,
} from '@aepkit/agents/hook-client/protocol';
import { prepareLostCalls } from '@aepkit/agents/lost-calls';
import { type Host, RouteError, type RouteHandler } from '@aepkit/plugin';
import { defined, ignoreErrors } from '@aepkit/utils';
import type { Context } from 'hono';

import { HOOKS } from '../ingest/hook-principal.js';
import type { Ingest } from '../ingest/index.js';
import { captureVariables } from '../ingest/setting-values.js';
import type { HookValues } from '../ingest/settings.js';
import { type HookSpools, spoolFolders } from '../ingest/spools.js';
import { hookFolders } from '../shared/hook-folders.js';
import { createHookProofs, type HookProofs } from './hook-proofs.js';
import type { HookRoute } from './route.js';
import { openHookSocket } from './socket.js';

interface HookServerDeps {
  readonly host: Pick<Host, 'access' | 'logger' | 'route'>;
  readonly data: string;
  readonly ingest: Pick<Ingest, 'adapters' | 'watchSpools'>;
  readonly route: HookRoute;
  readonly startCommand: (() => Promise<CommandSettings['start']>) | undefined;
}

/** Receives hook calls on the port, on Unix sockets and through spools. */
export class HookServer {
  /** The sockets' POST routes, by path. */
  readonly socketRoutes = new Map<string, RouteHandler>();
  readonly #deps: HookServerDeps;
  readonly #proofs: HookProofs;
  #folders: readonly string[] = [];
  #socketClosers: readonly (() => Promise<void>)[] = [];

  constructor(deps: HookServerDeps) {
    this.#deps = deps;
    this.#proofs = createHookProofs(
      () => deps.host.access.tokenHashes(),
      () => deps.ingest.adapters.config.values['public-url'],
    );
  }

  addRoutes(): void {
    const { host, route } = this.#deps;
    host.route('/hooks/:agent', ['GET'], 'open', (c) => this.#prove(c));
    // The owner's calls must have the same sender whether they arrive by socket, port or spool.
    host.route('/hooks/:agent', ['POST'], 'emit', (c, caller) =>
      route.handle(c, this.#proofs.isHook(socketOf(c)) ? HOOKS : caller),
    );
    this.socketRoutes.set('/hooks/:agent', (c, caller) => route.handle(c, caller));
  }

  watchSpools(url: string): HookSpools {
    const { adapters, watchSpools } = this.#deps.ingest;
    const { values } = adapters.config;
    this.#folders = hookFolders(this.#deps.data, url);
    // Hook commands can't see the `spool` setting, so it doesn't apply to the hook folders.
    const ownSpools = this.#folders.map((folder) => join(folder, 'spool'));
    const otherSpools = values.spool === 'off' ? [] : spoolFolders(url, values);
    return watchSpools([...ownSpools, ...otherSpools]);
  }

  /**
   * Opens the sockets, and writes the files that lead hook commands to the monitor at `url`. The
   * spools come first, so that a new call can't overtake the older ones there.
   */
  async listen(url: string, spools: HookSpools): Promise<void> {
    const { host, data, ingest } = this.#deps;
    const { values } = ingest.adapters.config;
    const closers = await Promise.all(
      this.#folders.map((folder) => openHookSocket(folder, this.socketRoutes, host.logger)),
    );
    this.#socketClosers = closers.filter((close) => close !== undefined);

    if (values.spool !== 'off') await spools.keepReserve(join(hookFolder(data), 'spool'));
    prepareLostCalls(hookFolder(data));
    await this.writeSettings(values).catch((err: unknown) => {
      host.logger.warn(
        { err },
        'cannot write the hook settings, so spooled calls will have no text',
      );
    });
    const withoutSocket = this.#folders.filter((_, index) => closers[index] === undefined);
    await this.#proofs.writeHookKey(url, withoutSocket).catch((err: unknown) => {
      host.logger.error(
        { err },
        'cannot write the key for hook commands, so they will use the spool',
      );
    });
  }

  /** Writes the settings that hook commands follow while no monitor is running. */
  async writeSettings(values: HookValues): Promise<void> {
    const start = values.autostart ? await this.#deps.startCommand?.() : undefined;
    const startEnv = start && pickStartVariables(process.env);
    const settings = defined({ env: captureVariables(values), start, startEnv });
    await Promise.all(this.#folders.map((folder) => writeCommandSettings(folder, settings)));
  }

  /** Best effort: without the file, a call only slips through while the monitor is busy. */
  markArmed(isArmed: boolean): void {
    for (const folder of this.#folders) {
      const file = join(folder, ARMED_FILE);
      ignoreErrors(() => (isArmed ? writeFileSync(file, '') : rmSync(file, { force: true })));
    }
  }

  /** Stops accepting connections at once, and resolves when the calls in flight are done. */
  async close(): Promise<void> {
    await Promise.all(this.#socketClosers.map((close) => close()));
    await this.#proofs.removeHookKey();
  }

  /** Before a hook command sends a call to the port, it checks that its own monitor is there. */
  #prove(c: Context): Response {
    const challenge = c.req.header(PROOF_HEADER) ?? '';
    const proof = this.#proofs.respond(challenge, c.req.header('host') ?? '', socketOf(c));
    if (proof === undefined) {
      const advice = `${PROOF_HEADER} must prove that the sender knows one of this monitor's secrets, and name its port. List other ports in public-url`;
      throw new RouteError(403, 'not-proven', advice);
    }
    const headers = { [PROOF_HEADER]: proof, 'cache-control': 'no-store' };
    return new Response(null, { status: 204, headers });
  }
}

function socketOf(c: Context): object {
  return (c.env as { readonly incoming: IncomingMessage }).incoming.socket;
}
