// Writes sessions for the tests of the insights.
import type { TestEndpoint } from '@aepkit/endpoint/testing';
import type { AepEvent } from '@aepkit/envelope';
import type { Insights } from '@aepkit/model/api';
import { buildEvent } from '@aepkit/testkit';

export const MINUTE = 60_000;
export const DAY = 86_400_000;
/** The period of the tests is the 30 days before this. */
export const END = Date.UTC(2026, 2, 31);
export const START = END - 30 * DAY;
export const PERIOD = `since=${START}&until=${END}&zone=UTC`;

interface Setting {
  readonly at?: number;
  readonly project?: string;
  readonly worktree?: string;
  readonly branch?: string;
}

interface Tokens {
  readonly model?: string;
  readonly input: number;
  readonly cache_read?: number;
  readonly cache_write?: number;
  readonly cache_write_1h?: number;
}

let sessions = 0;

/** A session whose first turn has begun. */
export class Session {
  readonly name = `session-${(sessions += 1)}`;
  readonly events: AepEvent[] = [];
  readonly worktree: string;
  #time: number;
  #turns = 0;

  constructor({ at = START + DAY, project = '~/shop', worktree = project, branch }: Setting = {}) {
    this.#time = at;
    this.worktree = worktree;
    this.add('session.started', { cwd: worktree });
    this.add('x.claude-code.session.project', { project, worktree, recorded: true });
    if (branch !== undefined) this.add('x.claude-code.session.branch', { branch });
    this.reply(0);
  }

  add(type: string, data: object = {}, cause?: string): string {
    const seq = this.events.length;
    const id = `${this.name}-${seq}`;
    const run = this.#turns === 0 ? undefined : `${this.name}-run-${this.#turns}`;
    const time = new Date(this.#time).toISOString();
    const common = { agent: 'claude-code', capture: 'redacted', session: this.name };
    this.events.push(buildEvent({ ...common, id, seq, run, type, time, data, cause }));
    return id;
  }

  /** Starts the next turn after a pause. */
  reply(afterMs: number): this {
    if (this.#turns > 0) this.add('run.finished');
    this.#time += afterMs;
    this.#turns += 1;
    this.add('run.started', { prompt: 'Keep going' });
    return this;
  }

  /** The call fails if it has an `error`. With `waitMs`, it first waits for permission. */
  call(name: string, input: object | undefined, { ms = 100, error = '', waitMs = 0 } = {}): this {
    const tool = { name, call_id: `call-${this.events.length}` };
    const start = this.add('tool.requested', { tool, args_redacted: input });
    if (waitMs > 0) {
      const request = this.add('attention.requested', { kind: 'permission', prompt: name }, start);
      this.#time += waitMs;
      this.add('attention.answered', { answer: { option: 'allow' } }, request);
    }
    this.#time += ms;
    const failure = input === undefined ? { type: 'tool_error' } : { message: error };
    if (error === '') this.add('tool.completed', { tool }, start);
    else this.add('tool.failed', { tool, error: failure }, start);
    return this;
  }

  run(command: string, ms = 100, waitMs = 0): this {
    return this.call('Bash', { command }, { ms, waitMs });
  }

  fail(command: string, output: string, { code = 1, ms = 100 } = {}): this {
    return this.call('Bash', { command }, { ms, error: `Exit code ${code}\n${output}` });
  }

  edit(file: string, error = ''): this {
    const input = { file_path: `${this.worktree}/${file}`, old_string: 'a', new_string: 'b' };
    return this.call('Edit', input, { error });
  }

  respond({ model = 'claude-sonnet-4-5', ...tokens }: Tokens): this {
    this.#time += 1000;
    this.add('x.claude-code.run.usage', { models: [{ model, requests: 1, output: 0, ...tokens }] });
    return this;
  }
}

export async function store(monitor: TestEndpoint, all: readonly Session[]): Promise<void> {
  await Promise.all(all.map(({ events }) => monitor.emit(events)));
}

export async function readInsights(monitor: TestEndpoint, query = PERIOD): Promise<Insights> {
  return (await monitor.call<Insights>(`GET /api/insights?${query}`)).body;
}

/** Returns the names of the sessions that a finding leads to. */
export async function listSessions(
  monitor: TestEndpoint,
  { finding }: { readonly finding: string },
  query = `since=${START}&until=${END}`,
): Promise<string[]> {
  const { body } = await monitor.call<{ sessions: { session: string }[] }>(
    `GET /api/sessions?finding=${finding}&limit=500&${query}`,
  );
  return body.sessions.map(({ session }) => session).sort();
}
