import { proveOwner } from '@aepkit/access/internal/owner-token';
import { fetchAsHook } from '@aepkit/agents/hook-client/testing';
import { digest } from '@aepkit/envelope';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { type Client, createClient } from '@aepkit/model/api/client';
import { pageAddress } from '@aepkit/monitor-plugins/core';
import { type Monitor, type MonitorSettings, startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildEvent, type EventOverrides, reservePort, type TempDir } from '@aepkit/testkit';
import { vi } from 'vitest';

import { consoleFolder } from '../../../src/files.js';

const IMPORT_BATCH_SIZE = 100;

/** A monitor that serves the built page, and the agents that report to it. */
export class TestMonitor implements AsyncDisposable {
  readonly #home: TempDir;
  readonly #settings: MonitorSettings;
  readonly #nextSeq = new Map<string, number>();
  #running!: Monitor;
  #token = '';

  private constructor(home: TempDir, settings: MonitorSettings) {
    this.#home = home;
    this.#settings = settings;
  }

  /** Starts a monitor whose data and `config.toml` are in `home`. */
  static async start(home: TempDir, settings: MonitorSettings = {}): Promise<TestMonitor> {
    const monitor = new TestMonitor(home, settings);
    await monitor.#listen(await reservePort());
    return monitor;
  }

  get url(): string {
    return this.#running.url;
  }

  get port(): number {
    return this.#running.port;
  }

  get data(): string {
    return this.#running.data;
  }

  /** Headers of a request from the owner. */
  get owner(): { readonly authorization: string } {
    return { authorization: `Bearer ${this.#token}` };
  }

  /** The API, with the rights of the owner. */
  get api(): Client {
    return createClient({ url: this.url, token: this.#token });
  }

  /** Stops the monitor, waits for `meanwhile`, and starts it again at the same address. */
  async restart(meanwhile: () => Promise<unknown>): Promise<void> {
    const { port } = this;
    await this.#running.close();
    try {
      await meanwhile();
    } finally {
      await this.#listen(port);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#running.close();
  }

  /** Returns an address that gives one browser a key, by default with the rights of the owner. */
  signInAddress({ url = this.url, token = this.#token } = {}): Promise<string> {
    return pageAddress({ url, token });
  }

  /** Waits for the session whose name for the agent starts with `prefix`, and returns its id. */
  idOf(prefix: string): Promise<number> {
    const find = async () => (await this.api.call('GET /api/sessions', { prefix })).sessions[0];
    return vi.waitUntil(find, { timeout: 30_000 }).then(({ sessionId }) => sessionId);
  }

  /** Sends the next Event of a session. */
  async send(session: string, type: string, data = {}, more: EventOverrides = {}): Promise<void> {
    const seq = this.#nextSeq.get(session) ?? 0;
    this.#nextSeq.set(session, seq + 1);
    const time = new Date().toISOString();
    const event = { session, seq, type, run: 'r', capture: 'redacted', time, data, ...more };
    await this.import([buildEvent(event)]);
  }

  async import(events: readonly object[]): Promise<void> {
    for (let at = 0; at < events.length; at += IMPORT_BATCH_SIZE) {
      await this.#postEvents(events.slice(at, at + IMPORT_BATCH_SIZE));
    }
  }

  /** Posts to the hook route of an agent, which may hold the request for two minutes. */
  postHook(agent: string, body: string, type = 'application/json'): Promise<Response> {
    const headers = { 'content-type': type, 'aep-hold': '120000', ...this.owner };
    return fetchAsHook(`${this.url}/hooks/${agent}`, { method: 'POST', headers, body });
  }

  /** Sends a hook call of Claude Code, and returns its output. */
  async hook(session: string, name: string, members: object = {}): Promise<string> {
    const call = { session_id: session, hook_event_name: name, ...members };
    return (await this.postHook('claude-code', JSON.stringify(call))).text();
  }

  /** Asks for permission to run a command as Claude Code does, and returns the hook's output. */
  ask(session: string, command: string, members: object = {}): Promise<string> {
    return this.askToUse(session, 'Bash', { command }, members);
  }

  /** Like {@link ask}, for any tool. The agent then confirms the decision. */
  async askToUse(session: string, tool: string, input: object, members = {}): Promise<string> {
    const turn = digest(JSON.stringify(input));
    const use = { prompt_id: turn, tool_name: tool, tool_input: input, ...members };
    const routine = { cwd: '/', permission_suggestions: [{ type: 'setMode' }] };
    const output = await this.hook(session, 'PermissionRequest', { ...routine, ...use });
    await this.hook(session, output.includes('"deny"') ? 'Stop' : 'PostToolUse', use);
    return output;
  }

  async #listen(port: number): Promise<void> {
    // No agent runs a hook here, so `hookCommand` and `main` are placeholders.
    const program = {
      sources: { userConfig: this.#home.file('config.toml') },
      hookCommand: import.meta.filename,
      main: '/aep.js',
    };
    this.#running = await startMonitor(
      {
        port,
        data: this.#home.file('data'),
        'shutdown-ms': 10,
        'local-read': 'metadata',
        ...this.#settings,
      },
      { program, page: consoleFolder() },
    );
    this.#token = (await proveOwner(ownerTokenFile(this.data)))?.token ?? '';
  }

  async #postEvents(events: readonly object[]): Promise<void> {
    const response = await fetch(`${this.url}/api/import/events`, {
      method: 'POST',
      body: events.map((event) => `${JSON.stringify(event)}\n`).join(''),
      headers: { 'aep-version': '0.1', 'content-type': 'application/x-ndjson', ...this.owner },
    });
    if (!response.ok) throw new Error(await response.text());
  }
}
