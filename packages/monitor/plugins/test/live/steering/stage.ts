import { OWNER } from '@aepkit/access';
import type { HookAdapter } from '@aepkit/adapters/kit';
import { AGENTS } from '@aepkit/agents';
import { fakeService, startPlugins } from '@aepkit/endpoint/testing';
import { type AepEvent, createId, type WireEvent } from '@aepkit/envelope';
import type { EventQuery } from '@aepkit/history';
import { HISTORY } from '@aepkit/history/storage';
import { buildEvent, buildWire, tick, watchLogger } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { serial } from '@aepkit/utils';
import { onTestFinished, vi } from 'vitest';

import { apiPlugin } from '../../../src/core/index.js';
import { SESSIONS } from '../../../src/live/session/sessions.js';
import { type PauseRequest, PAUSES, steeringPlugin } from '../../../src/live/steering/index.js';
import { FIND_TERMINAL, type FindTerminal } from '../../../src/live/terminal/index.js';
import { fakeLiveSessions, fakeSessions, type FakeSummary } from '../fakes.js';

export const HALF_HOUR_MS = 1_800_000;
/** The part of a hook's wait that the monitor keeps for stopping the turn. */
export const STOP_MARGIN_MS = 15_000;

const agents = await Promise.all([...AGENTS.values()].map((load) => load()));

/**
 * The steering plugin with real adapters, and fakes for everything else. Of the agents, Claude Code
 * stops at a pause point, OpenCode through its plugin, and Qwen Code can only be paused.
 */
function createStage() {
  const clock = fakeClock();
  const adapters = new Map(
    agents.map(({ adapter }) => [adapter.agent, adapter.create({ host: 'box' })]),
  );
  const adapterOf = (agent: string): HookAdapter => adapters.get(agent)!;
  const events: AepEvent[] = [];
  const store = (wires: readonly WireEvent[]) => events.push(...wires.map(({ event }) => event));
  const world = {
    isArmed: false,
    isDiskFull: false,
    summaries: [] as FakeSummary[],
    senders: new Map<string, string>(),
  };
  const findTerminal = vi.fn<FindTerminal>(() => Promise.resolve(undefined));
  const { logger, messages } = watchLogger();

  const inOrder = serial();
  const createLive = () =>
    fakeLiveSessions({
      logger,
      markArmed: (isArmed) => void (world.isArmed = isArmed),
      hookIngest: {
        add: ({ agent }, create) =>
          inOrder(async () => {
            if (world.isDiskFull) throw new Error('disk full');
            const wires = await create(adapterOf(agent));
            store(wires);
            return wires;
          }),
      },
    });
  let live = createLive();

  const readNewestFirst = ({ session, types, senders }: EventQuery) =>
    events
      .filter((event) => event.session === session && types?.includes(event.type))
      .filter(() => senders?.includes(world.senders.get(session ?? '') ?? OWNER) ?? true)
      .map((event) => ({ event }))
      .reverse();

  const startEndpoint = () =>
    startPlugins(
      [
        apiPlugin,
        fakeService(HISTORY, {
          sessions: fakeSessions(() => world.summaries),
          events: readNewestFirst as never,
        }),
        fakeService(SESSIONS, live),
        fakeService(FIND_TERMINAL, findTerminal),
        steeringPlugin,
      ],
      { logger },
    );
  let endpoint: Awaited<ReturnType<typeof startEndpoint>>;

  /** Opens a session, and its first turn. */
  function open(agent = 'claude-code', session: string = createId()) {
    const adapter = adapterOf(agent);
    const name = { agent, session };
    const ofSession = () => events.filter((each) => each.session === session);
    const hook = (hookName: string, members: object = {}) => {
      const wires = adapter.handle({ session_id: session, hook_event_name: hookName, ...members });
      store(wires);
      return wires.map(({ event }) => event);
    };
    const current = () => live.get(name)!;
    const pausePoint = agent === 'opencode' ? '' : 'PreToolUse';

    const self = {
      name,
      adapter,
      hook,
      run: '',
      events: ofSession,
      types: () => ofSession().map(({ type }) => type),
      /** Returns the phases that were reported, in order. */
      phases: () =>
        ofSession().flatMap(({ type, data }) => (type === 'progress.status' ? [data?.phase] : [])),
      request: () => ofSession().findLast(({ type }) => type === 'attention.requested'),
      startTurn() {
        hook('UserPromptSubmit', { prompt: 'Go', turn_id: createId() });
        self.run = adapter.openRun(session) ?? '';
      },
      /** Ends the turn, and lets its session hear of it. */
      async endTurn(type = 'run.finished', run?: string) {
        if (run === undefined) hook('Stop', { turn_id: self.run });
        current().onEvents([buildWire({ ...name, type, run: run ?? self.run, data: {} })]);
        await tick();
      },
      decide(type: string, members: object = {}) {
        const defaults = { type, session, agent: 'desk', run: self.run, data: {} };
        const command = buildEvent({ ...defaults, ...members });
        const sender = { name: 'desk', scopes: new Set(['control'] as const), authenticated: true };
        return { command, verdict: current().decide({ command, sender, adapter }) };
      },
      /** Sends a command. Returns `accepted`, or the reason for rejecting it. */
      async send(type: string, members: object = {}) {
        const { command, verdict: deciding } = self.decide(type, members);
        const verdict = await deciding;
        if (type === 'control.pause') events.push(command);
        store(verdict.events);
        verdict.onStored?.();
        await tick();
        return verdict.events[0].event.data?.reason ?? 'accepted';
      },
      stop: (members?: object) =>
        self.send('control.cancel', { data: { scope: 'run' }, ...members }),
      pause: (members?: object) => self.send('control.pause', members),
      resume: (members?: object) => self.send('control.resume', members),
      answer: (answer: object, subject = self.request()?.id) =>
        self.send('control.attention.respond', { subject, data: { answer } }),
      isArmed: (at = pausePoint) => current().pausePoints?.isArmed(at) === true,
      /** Brings a call to a pause point. Its `response` is undefined while it waits. */
      async arrive({ waitMs = HALF_HOUR_MS, at = pausePoint } = {}) {
        const hookProcess = new AbortController();
        const call = {
          response: undefined as { verdict: string; output?: object | undefined } | undefined,
          async abort() {
            hookProcess.abort();
            await tick();
          },
        };
        const arrival = { hook: at, waitMs, signal: hookProcess.signal };
        const response =
          current().pausePoints?.arrive(arrival) ?? Promise.resolve({ verdict: 'go' });
        void response.then((given) => (call.response = given));
        await tick();
        return call;
      },
      describe: () => endpoint.service(PAUSES)?.describe(name),
      canAsk: () => endpoint.service(PAUSES)?.canAsk(name),
      /** Asks whether to continue, as a guardrail does. Returns the spy for "Continue". */
      async ask(changes: Partial<PauseRequest> = {}) {
        const onContinue = vi.fn();
        const request = { subject: 'brake', prompt: 'Go on?', data: { n: 1 }, waitMs: 600_000 };
        endpoint.service(PAUSES)?.ask(name, self.run, { ...request, onContinue, ...changes });
        await tick();
        return onContinue;
      },
    };
    live.set(name);
    hook('SessionStart');
    self.startTurn();
    return self;
  }

  return {
    clock,
    world,
    live,
    plugins: live.plugins,
    findTerminal,
    messages,
    open,
    accepts: (agent: string) => live.accepts(agent),
    async start() {
      const started = await startEndpoint();
      onTestFinished(() => started.close());
      return (endpoint = started);
    },
    /** Starts the next monitor. After a crash, the previous one has stored nothing more. */
    async restart(how: 'crash' | 'stop') {
      const names = live.list();
      world.isDiskFull = how === 'crash';
      await live.close();
      world.isDiskFull = false;
      live = createLive();
      for (const name of names) live.set(name);
      const started = (endpoint = await startEndpoint());
      onTestFinished(() => started.close());
      await live.recover();
    },
    /** Makes the next search for a terminal hang. Returns the function that lets it end. */
    delayTerminalSearch() {
      const { promise, resolve } = Promise.withResolvers<undefined>();
      findTerminal.mockReturnValueOnce(promise);
      return async () => {
        resolve(undefined);
        await tick();
      };
    },
  };
}

/** Starts the plugin, with one working session. */
export async function startStage(agent?: string) {
  const stage = createStage();
  const endpoint = await stage.start();
  const session = stage.open(agent);
  if (agent === 'opencode') stage.plugins.listening.add(session.name.session);
  return { ...stage, endpoint, session };
}
