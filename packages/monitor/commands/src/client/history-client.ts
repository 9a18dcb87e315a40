import { existsSync } from 'node:fs';

import type { Limits, Session, UplinkState } from '@aepkit/api';
import {
  ApiError,
  type Client,
  createClient,
  listSessions,
  matchSessions,
  type SessionQuery,
} from '@aepkit/api/client';
import {
  CliError,
  type EndpointFlags,
  EXIT,
  findEndpoint,
  isCreatedToken,
  NoCollectorError,
} from '@aepkit/commands';
import { loadSomeSettings } from '@aepkit/config';
import { historyFile } from '@aepkit/storage/data-folder';

import type { MonitorContext } from '../context.js';
import { findSelection } from './agent-scope.js';
import { connect, RequestError } from './api.js';
import { mayBeSandboxed, SANDBOX_ADVICE } from './sandbox.js';
import { limitClient } from './scoped-client.js';

/** `wholeId` completes only ids of at least this length. So `s1` does not mean `s10`. */
const MIN_PREFIX_LENGTH = 4;

/** Returns the note that a response comes from the data folder. */
export function describeOffline(context: MonitorContext): string {
  return mayBeSandboxed(context)
    ? `This comes from the data folder. ${SANDBOX_ADVICE}`
    : 'No collector runs, so the latest work of your agents is missing. Start it with: aep collector';
}

/** Flags that select a collector, or with `data` a data folder. */
type HistoryFlags = EndpointFlags & { readonly data?: string };

/**
 * Asks the history: a collector, or the data folder if your own collector does not run. Its methods
 * throw CliError.
 */
export class HistoryClient {
  /** Whether the last response came from the data folder, because no collector runs. */
  isOffline = false;
  /** Time of the collector at the last list of sessions, in milliseconds since 1970. */
  now: number = Date.now();
  readonly #flags: HistoryFlags;
  readonly #context: MonitorContext;

  constructor(context: MonitorContext, flags: HistoryFlags) {
    this.#context = context;
    this.#flags = flags;
  }

  /**
   * Returns the data of a route. A data folder has only the routes that read the history. An agent
   * gets only the sessions that `aep mcp` would give it.
   */
  readonly call: Client['call'] = async (name, ...rest) => {
    const selection = await findSelection(this.#context);
    if (selection === undefined || (await this.#isPublic())) {
      return await this.unlimited.call(name, ...rest);
    }
    if (selection.folders) this.#context.sayOnce(`Showing ${selection.description}.`);
    return await limitClient(this.unlimited, selection).call(name, ...rest);
  };

  /** For callers that apply the scope of an agent themselves. */
  readonly unlimited: Pick<Client, 'call'> = {
    call: async (name, ...rest) => {
      const context = this.#context;
      const { data } = this.#flags;
      if (data !== undefined) return await connectToFolder(context, data).call(name, ...rest);

      try {
        // A restart of the collector changes the owner token, so look for it before each request.
        const endpoint = await findEndpoint(context, this.#flags);
        const api = connect(context, endpoint, { missing: 'has no history' });
        const result = await api.call(name, ...rest);
        this.isOffline = false;
        return result;
      } catch (error) {
        if (!isUnreachable(error) || !this.#mayReadFolder()) throw error;

        if (!this.isOffline) context.say(describeOffline(context));
        this.isOffline = true;
        return await connectToFolder(context, context.settings().data).call(name, ...rest);
      }
    },
  };

  /** Returns sessions, the one with the latest Event first. */
  async sessions(query: SessionQuery): Promise<Session[]> {
    const { now, sessions } = await listSessions(this, query).catch((error: unknown) => {
      throw error instanceof ApiError ? new CliError(`${error.message}. Check --url`) : error;
    });
    this.now = now;
    return sessions;
  }

  /**
   * Returns the session with an id, or the only one whose id starts with it. If several sources
   * report that session, there is one for each.
   */
  async find(id: string): Promise<readonly [Session, ...Session[]]> {
    const found = id === '' ? [] : await this.sessions({ prefix: id });
    const [first, ...others] = pickSessions(found, id);
    if (first === undefined) {
      throw new CliError(
        `found no session whose id starts with ${id}. List them with: aep sessions`,
      );
    }
    return [first, ...others];
  }

  /**
   * Like {@link HistoryClient.find}, but returns undefined for an unknown id, and for an endpoint
   * that can't list sessions, such as a relay.
   */
  async lookUp(id: string): Promise<Session | undefined> {
    const found = id === '' ? [] : await this.sessions({ prefix: id }).catch(() => []);
    return pickSessions(found, id)[0];
  }

  /**
   * Completes the beginning of a session id. Returns an unknown id unchanged, because the session
   * may start later, and a relay cannot list sessions.
   */
  async wholeId(id: string): Promise<string> {
    if (id.length < MIN_PREFIX_LENGTH) return id;
    return (await this.lookUp(id))?.session ?? id;
  }

  /**
   * Returns the state of the uplink, which sends the history to a central collector. Null if there
   * is none, or if no collector answers.
   */
  async uplink(query: { readonly check?: 'now' } = {}): Promise<UplinkState | null> {
    const response = await this.call('GET /api/uplink', query).catch(() => undefined);
    return response?.uplink ?? null;
  }

  /** Returns the usage limits, and the figures of sessions. There are none without a collector. */
  async limits(): Promise<Limits> {
    const none = { now: this.now, agents: [], sessions: [] };
    return this.isOffline ? none : await this.call('GET /api/limits').catch(() => none);
  }

  /** Without a token, an endpoint shows only what it would show to any program. */
  async #isPublic(): Promise<boolean> {
    if ((this.#flags.url ?? this.#context.variable('AEP_URL')) === undefined) return false;
    return (await findEndpoint(this.#context, this.#flags)).token === undefined;
  }

  /**
   * The data folder can only stand in for your own collector with SQLite, and a restricted token
   * must not read all of it.
   */
  #mayReadFolder(): boolean {
    const token = this.#context.variable('AEP_TOKEN');
    const { data, store } = this.#context.settings();
    const isOwn = (this.#flags.url ?? this.#context.variable('AEP_URL')) === undefined;
    return isOwn && store === undefined && !isCreatedToken(token) && existsSync(historyFile(data));
  }
}

function isUnreachable(error: unknown): boolean {
  if (error instanceof NoCollectorError) return true;
  return error instanceof RequestError && error.cause.code === 'unreachable';
}

/** Returns a client that reads a data folder, without a collector. */
function connectToFolder(context: MonitorContext, folder: string): Client {
  return createClient({
    async fetch(path) {
      const { askData, PRICE_SETTINGS } = await import('@aepkit/plugin-core');
      const { prices } = loadSomeSettings(PRICE_SETTINGS, context.sources).values;
      return await askData(folder, path, prices);
    },
    // If the folder cannot be opened, the cause says why.
    mapError: (error) =>
      error.cause instanceof Error ? error.cause : new RequestError(context, 'the history', error),
  });
}

function pickSessions(found: readonly Session[], id: string): readonly Session[] {
  try {
    return matchSessions(found, id);
  } catch (error) {
    throw error instanceof ApiError ? new CliError(error.message, EXIT.usage) : error;
  }
}
