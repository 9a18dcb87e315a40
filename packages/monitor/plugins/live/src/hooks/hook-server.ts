// Connects the parts that turn hook calls into Events, and knows the order of their start and end.
import type { IncomingMessage } from 'node:http';
import { hostname } from 'node:os';
import { join } from 'node:path';

import { senderOf, toStranger } from '@aepkit/access';
import type { AdapterOptions, Ceilings, HookAdapter } from '@aepkit/adapter-kit';
import type { Agent } from '@aepkit/agents';
import {
  countLostCalls,
  type LostCalls,
  lostCalls,
  prepareLostCalls,
} from '@aepkit/agents/lost-calls';
import type { HookState } from '@aepkit/api';
import { hookFolder } from '@aepkit/config/folders';
import { redactorOptions } from '@aepkit/config/redaction';
import type { History } from '@aepkit/history';
import {
  ARMED_FILE,
  type CommandSettings,
  pickStartVariables,
  PROOF_HEADER,
  writeCommandSettings,
} from '@aepkit/hook-client/protocol';
import { type BatchLimits, type Host, RouteError, type RouteHandler } from '@aepkit/plugin';
import type { RedactorOptions, SessionSecrets } from '@aepkit/redaction';
import { backgroundTimers, defined, within } from '@aepkit/utils';
import type { Context } from 'hono';

import { Approvals } from '../approvals/approvals.js';
import { ServerPrompts, type ServerPromptsDeps } from '../approvals/server-prompts.js';
import { ProjectRecorder } from '../projects/project-recorder.js';
import { Reconciler } from '../session/reconciler.js';
import { Sessions } from '../session/sessions.js';
import { lowerCommand } from '../session/stored-commands.js';
import { TraceWriter } from '../session/trace-steps.js';
import { markFolders } from '../steering/pause-points.js';
import { FROM_TRANSCRIPTS } from '../transcripts/import-file.js';
import { Imports } from '../transcripts/import-job.js';
import { createReadThread } from '../transcripts/open-file.js';
import { HOOKS } from './hook-principal.js';
import { createHookProofs, type HookProofs } from './hook-proofs.js';
import { createHookIngest } from './ingest.js';
import { LargeCalls, strangerOf } from './large-calls.js';
import { LastCalls } from './last-calls.js';
import { hookRoute } from './route.js';
import { approvalTimes, captureVariables, findLevels, loadCapture } from './setting-values.js';
import type { HookValues } from './settings.js';
import { hookFolders, openHookSocket } from './socket.js';
import { HookSpools, spoolFolders } from './spools.js';

/** The start waits this long for sessions to recover, in milliseconds. They continue afterwards. */
const RECOVERY_MS = 5000;

/** What a {@link HookServer} needs. */
export interface HookServerDeps {
  readonly host: Pick<Host, 'id' | 'hub' | 'access' | 'log' | 'ignored' | 'state'>;
  readonly history: History;
  readonly data: string;
  readonly limits: BatchLimits;
  readonly agents: readonly Agent[];
  /** Shared by all adapters and threads, and kept when the settings change. */
  readonly secrets: SessionSecrets;
  readonly startCommand: (() => Promise<CommandSettings['start']>) | undefined;
}

/** Takes hook calls from the port, from sockets and from spools. It does nothing before `start`. */
export class HookServer {
  /** The settings in force. */
  values: HookValues;
  /** The options of redaction in force. A reload replaces the object. */
  redaction: RedactorOptions;
  readonly imports: Imports;
  readonly traces: TraceWriter;
  readonly sessions: Sessions;
  readonly approvals: Approvals;
  /** Handles `POST /hooks/{agent}`. */
  readonly take: RouteHandler;
  /** The POST routes of the sockets, by path. */
  readonly socketRoutes = new Map<string, RouteHandler>();
  readonly #deps: HookServerDeps;
  readonly #adapters = new Map<string, HookAdapter>();
  /** How long a permission prompt of each agent may wait for a decision, in milliseconds. */
  readonly #approvalTimes: ReadonlyMap<string, number>;
  readonly #lastCalls: LastCalls;
  /** Session of the latest probe of each agent. */
  readonly #lastProbes = new Map<string, string>();
  readonly #rejectedCalls = new Map<string, number>();
  readonly #spools: HookSpools;
  readonly reconciler: Reconciler;
  readonly #projects: ProjectRecorder;
  readonly #largeCalls: LargeCalls;
  readonly #proofs: HookProofs;
  #adapterOptions: AdapterOptions;
  #folders: readonly string[] = [];
  #socketClosers: readonly (() => Promise<void>)[] = [];

  constructor(deps: HookServerDeps, values: HookValues) {
    const { history, limits, agents } = deps;
    const { id, hub, access, log, state } = deps.host;
    const adapters = this.#adapters;
    this.#deps = deps;
    this.values = values;
    this.#largeCalls = new LargeCalls(deps.secrets);
    this.#adapterOptions = loadAdapterOptions(values, deps);
    this.redaction = redactorOptions(values);
    this.#createAdapters();
    this.#lastCalls = new LastCalls(history);
    hub.storeCommandsAs((command) => lowerCommand(command, this.#adapterOptions));

    const hookIngest = createHookIngest({
      adapters,
      history,
      hub,
      parseLarge: async (agent, json, caller) => {
        const call = {
          agent,
          json,
          options: { stranger: strangerOf(caller) },
          settings: this.values,
        };
        return (await this.#largeCalls.read(call, caller)).record;
      },
      onRejected: (agent, code, caller) => {
        this.#countRejected(agent);
        deps.host.ignored.add({
          sender: senderOf(caller),
          origin: adapters.has(agent) ? agent : undefined,
          unit: 'hook call',
          reason: `rejected: ${code}`,
          remedy:
            "To fill the gaps from your agents' transcripts, run: aep history import --from all",
        });
      },
      beforeCall: (record, { principal }) =>
        principal.isHook === true ? this.reconciler.beforeCall(record) : undefined,
      consultSources: (record, { principal }) =>
        principal.isHook === true ? this.reconciler.consultSources(record) : {},
      // Only the agents of the owner can be steered. Others claim a session when it asks.
      findClaimant: (agent, { principal }) =>
        principal.isHook === true ? this.sessions.targets.find(agent) : undefined,
      onStored: (record, { principal }) => {
        this.#lastCalls.add(record.agent);
        // Files and processes are read with the rights of the owner, so nobody else may name them.
        if (principal.isHook === true) this.reconciler.hookCalled(record);
      },
      onEvents: (name, events) => this.sessions.get(name)?.onEvents(events),
      onProbe: ({ agent, session }) => {
        this.#lastProbes.set(agent, session);
      },
    });
    const sessions = new Sessions({
      hub,
      hookIngest,
      history,
      instance: id,
      markArmed: (isAnyArmed) => markFolders(this.#folders, ARMED_FILE, isAnyArmed),
      log,
    });
    this.sessions = sessions;
    this.#spools = new HookSpools({
      hookIngest,
      log,
      onLost: (count, reason) => this.#countLost(count, reason),
    });

    const flushSpools = (): Promise<void> => this.#spools.flush();
    this.traces = new TraceWriter({
      history,
      hub,
      largeCalls: this.#largeCalls,
      settings: () => this.values,
      adapterOptions: () => this.#adapterOptions,
      hookAdapters: adapters,
      flushSpools,
    });
    this.#projects = new ProjectRecorder({
      history,
      hookIngest,
      host: this.#adapterOptions.host,
      createAdapter: (agent, ceiling) =>
        this.#createTranscriptAdapter(agent, { ceiling, ceilings: {} }),
      log,
    });
    this.imports = new Imports(state, {
      thread: createReadThread(),
      planCapture: (capture) => ({
        levels: findLevels(this.values, capture),
        redaction: this.redaction,
      }),
      hookIngest,
      history,
      hub,
      flushSpools,
      findProjects: this.#projects.catchUp,
      log,
    });
    this.reconciler = new Reconciler({
      createAdapter: (agent) => this.#createTranscriptAdapter(agent),
      readStep: (step, adapter, options) => {
        const caller = FROM_TRANSCRIPTS.principal;
        return this.#largeCalls.readStep(step, { adapter, options, caller, settings: this.values });
      },
      hookIngest,
      history,
      flushSpools,
      sessions,
      projects: this.#projects,
      agents,
      adapters,
      state,
      log,
    });

    this.#approvalTimes = approvalTimes(values.hold, [...adapters.keys()]);
    const times = this.#approvalTimes;
    this.approvals = new Approvals({ sessions, hookIngest, history, times, instance: id, log });
    const promptDeps: ServerPromptsDeps = {
      agents,
      adapters,
      approvals: this.approvals,
      hookIngest,
      catchUp: (session) => this.reconciler.catchUp(session),
      ignored: deps.host.ignored,
      log,
    };
    const serverPrompts = sessions.addPart({
      create: (session) => new ServerPrompts(session, promptDeps),
    });
    this.#proofs = createHookProofs(
      () => access.tokenHashes(),
      () => this.values['public-url'],
    );
    const expectingJson = agents.filter(({ hookSettings }) => hookSettings.expectsJson);
    const take = hookRoute({
      limits,
      settings: () => this.values,
      adapters,
      definitions: new Map(agents.map(({ adapter }) => [adapter.agent, adapter])),
      expectingJson: new Set(expectingJson.map(({ adapter }) => adapter.agent)),
      hookIngest,
      spools: this.#spools,
      approvals: this.approvals,
      sessions,
      serverPrompts,
      largeCalls: this.#largeCalls,
      reconciler: this.reconciler,
      onUnreadable: (agent, reason) => this.#reportUnreadable(agent, reason),
    });
    // The owner's calls come by socket, port and spool in turn, and must have one sender.
    this.take = (c, caller) => take(c, this.#proofs.isHook(findConnection(c)) ? HOOKS : caller);
    this.socketRoutes.set('/hooks/:agent', this.take);
  }

  /**
   * Before a hook command sends a call to the port, it asks for proof that its collector listens
   * there.
   */
  prove(c: Context): Response {
    const proof = this.#proofs.respond(
      c.req.header(PROOF_HEADER) ?? '',
      c.req.header('host') ?? '',
      findConnection(c),
    );
    if (proof === undefined) {
      const advice = `${PROOF_HEADER} has to prove that the sender knows a secret of this collector and means its port; other ports belong in public-url`;
      throw new RouteError(403, 'not-proven', advice);
    }
    return new Response(null, {
      status: 204,
      headers: { [PROOF_HEADER]: proof, 'cache-control': 'no-store' },
    });
  }

  /** Returns a function that tells the state of the hook calls of an agent. */
  async readStates(): Promise<(agent: string) => Promise<HookState>> {
    const { capture, 'capture-category': categories } = this.values;
    const spooled = await this.#spools.waiting().catch(() => undefined);
    return async (agent) => ({
      lastCallAt: await this.#lastCalls.find(agent),
      lastProbe: this.#lastProbes.get(agent),
      refused: this.#rejectedCalls.get(agent) ?? 0,
      holdMs: this.#approvalTimes.get(agent) ?? 0,
      capture,
      categories,
      signals: this.reconciler.describeSignals(agent),
      waiting: spooled === undefined ? undefined : (spooled.get(agent) ?? 0),
    });
  }

  /** Reads what the previous collector saved. Call it before the first hook call. */
  async load(): Promise<void> {
    await Promise.all([this.reconciler.load(), this.imports.loaded]);
  }

  /** Returns the hook calls that were lost in the last week. */
  readLostCalls(): LostCalls | undefined {
    return lostCalls(hookFolder(this.#deps.data));
  }

  /** Opens the ways by which hook commands find the collector at `url`. */
  async start(url: string): Promise<void> {
    const { values } = this;
    const { log } = this.#deps.host;

    this.#folders = hookFolders(this.#deps.data, url);
    markFolders(this.#folders, ARMED_FILE, false);
    // Hook commands cannot know the setting `spool`. So it does not apply to the hook folders.
    const ownSpools = this.#folders.map((folder) => join(folder, 'spool'));
    const otherSpools = values.spool === 'off' ? [] : spoolFolders(url, values);
    void this.#spools.watch([...ownSpools, ...otherSpools]);
    void this.reconciler.watch();
    void this.#projects.watch();
    // Open the sockets after `spools.watch`. Otherwise a new call could overtake older calls that
    // wait in a spool.
    const closers = await Promise.all(
      this.#folders.map((folder) => openHookSocket(folder, this.socketRoutes, log)),
    );
    this.#socketClosers = closers.filter((close) => close !== undefined);

    const ownFolder = hookFolder(this.#deps.data);
    if (values.spool !== 'off') await this.#spools.keepReserve(join(ownFolder, 'spool'));
    prepareLostCalls(ownFolder);

    await this.#informCommands(values).catch((error: unknown) => {
      log.warn(
        { err: error },
        'cannot write the settings for hook commands: calls that wait have names and numbers only',
      );
    });
    const withoutSocket = this.#folders.filter((_, index) => closers[index] === undefined);
    await this.#proofs.writeHookKey(url, withoutSocket).catch((error: unknown) => {
      log.error(
        { err: error },
        'cannot write the key for hook commands: they do not recognise this collector, and put their calls into the spool',
      );
    });
    void this.imports.watch(() => this.values['keep-importing']);
    await within(backgroundTimers, RECOVERY_MS, this.sessions.recover());
  }

  /**
   * Applies new settings. The steps that can fail come first, so that the old settings then stay in
   * force.
   */
  async reload(values: HookValues): Promise<void> {
    const options = loadAdapterOptions(values, this.#deps);
    const redaction = redactorOptions(values);
    await this.#informCommands(values);
    this.values = values;
    this.#adapterOptions = options;
    this.redaction = redaction;
    // The new adapters restore their sessions from the history.
    this.#createAdapters();
    this.traces.reload();
  }

  async stop(): Promise<void> {
    // Close the sockets first, so that new hook calls go to the spool.
    const closed = Promise.all(this.#socketClosers.map((close) => close()));
    await Promise.all([this.sessions.close(), this.imports.close(), this.reconciler.close()]);
    await this.#projects.close();
    await closed;
    await this.#proofs.removeHookKey();
    await Promise.all([this.#spools.close(), this.#largeCalls.close()]);
    await this.#lastCalls.close();
  }

  #createAdapters(): void {
    for (const { adapter } of this.#deps.agents) {
      this.#adapters.set(adapter.agent, adapter.create(this.#adapterOptions));
    }
  }

  /** In a transcript, a call belongs to the turn that it names, even if another one is open. */
  #createTranscriptAdapter(agent: string, levels?: Ceilings): HookAdapter | undefined {
    const found = this.#deps.agents.find(({ adapter }) => adapter.agent === agent);
    return found?.adapter.create({ ...this.#adapterOptions, ...levels, namedRuns: true });
  }

  /** Writes the settings that hook commands obey while no collector runs. */
  async #informCommands(values: HookValues): Promise<void> {
    const start = values.autostart ? await this.#deps.startCommand?.() : undefined;
    const startEnv = start && pickStartVariables(process.env);
    const settings = defined({ env: captureVariables(values), start, startEnv });
    await Promise.all(this.#folders.map((folder) => writeCommandSettings(folder, settings)));
  }

  #countRejected(agent: string): void {
    if (this.#adapters.has(agent)) {
      this.#rejectedCalls.set(agent, (this.#rejectedCalls.get(agent) ?? 0) + 1);
    }
  }

  #countLost(count: number, reason: string): void {
    void countLostCalls(hookFolder(this.#deps.data), count, reason);
  }

  #reportUnreadable(agent: string, reason: string): void {
    this.#countRejected(agent);
    this.#countLost(1, `a call of ${agent} was unreadable`);
    this.#deps.host.log.warn({ agent, reason }, 'a hook call is lost: it cannot be read');
  }
}

function findConnection(c: Context): object {
  return (c.env as { readonly incoming: IncomingMessage }).incoming.socket;
}

function loadAdapterOptions(
  values: HookValues,
  { secrets, history }: HookServerDeps,
): AdapterOptions {
  const findStranger = (session: string) => toStranger(history.findSender?.(session));
  return { host: hostname() || 'localhost', ...loadCapture(values), secrets, findStranger };
}
