import type { StatementSync } from 'node:sqlite';
import type { Tokens } from '@aepkit/activity';
import { CHUNK_ITEMS, type ReadRows, type Reader, type Row } from './reader.js';

/** Period and sessions for {@link History.usage}, {@link History.waits} and {@link History.tools}. */
export interface PeriodQuery {
  /** Begin of the period, in milliseconds since 1970. */
  readonly since: number;
  /** End of the period, in milliseconds since 1970. The period does not include it. */
  readonly until: number;
  /** Only sessions of this agent. */
  readonly agent?: string;
  /** Only sessions that work in exactly this folder. */
  readonly folder?: string;
  /** Only this session: {@link SessionSummary.key}. */
  readonly session?: number;
}

/** The session that a number belongs to. */
export interface SessionOfPeriod {
  /** {@link SessionSummary.key} */
  readonly session: number;
  readonly agent: string;
  readonly folder: string | null;
}

/** Tokens that a turn used with one model, within 15 minutes. Turns without tokens are there as well. */
export interface TurnUsage extends SessionOfPeriod, Readonly<Tokens> {
  /** `Turn.number`. Null: outside of turns. */
  readonly turn: number | null;
  /** Calls in the whole turn. */
  readonly calls: number;
  /** Time of the first use, in milliseconds since 1970. */
  readonly time: number;
  readonly model: string | null;
  /** Requests to the model. Null: unknown. */
  readonly requests: number | null;
  /** Part of `cacheWriteTokens` that the cache stores for an hour. */
  readonly cacheWrite1hTokens: number;
  /** Cost as the agent states it, and its currency (ISO 4217). */
  readonly cost: number | null;
  readonly currency: string | null;
}

/** A question of an agent, and how long it waited. Times are in milliseconds since 1970. */
export interface Wait extends SessionOfPeriod {
  readonly askedAt: number;
  readonly settledAt: number | null;
  readonly expiresAt: number | null;
  readonly outcome: string;
}

/** All calls of one tool. */
export interface ToolTotals {
  readonly tool: string;
  readonly calls: number;
  readonly failed: number;
  /** Time in the tool, in milliseconds. Calls that run at the same time count separately. */
  readonly ms: number;
  /** Half of the calls took less, in milliseconds and within 3 %. Null if no call has ended. */
  readonly medianMs: number | null;
}

/** Rows that one step adds up. */
const STEP_ROWS = 10_000;
const STEP_SESSIONS = 100;
/** All time zones differ by a multiple of this, so each 15 minutes belong to one day. */
const QUARTER_MS = 900_000;
/** Some models cost more if a request has more than 200,000 tokens. From there on, requests are added up by their size in steps of this. */
const LONG_REQUEST_STEP = 100_000;
/** Lengths of calls are counted in classes, of which each is 6 % longer than the one before. */
const CLASSES = 40;

/** Adds up what happened in a period. */
export class TrendQueries {
  readonly #sessions: ReadRows;
  readonly #lastUsage: StatementSync;
  readonly #usage: ReadRows;
  readonly #turns: ReadRows;
  readonly #waits: ReadRows;
  readonly #skipCalls: StatementSync;
  readonly #calls: ReadRows;

  constructor(reader: Reader) {
    this.#sessions = reader.prepareRows(
      `SELECT session, agent, json ->> '$.folder' AS folder FROM sessions LEFT JOIN activities USING (session)
       WHERE session > :after AND last_time >= :since AND first_time < :until AND (:agent IS NULL OR agent = :agent) AND (:folder IS NULL OR folder = :folder)
         AND (:session IS NULL OR session = :session)
       ORDER BY session LIMIT ${STEP_SESSIONS}`,
    );
    this.#lastUsage = reader.prepare('SELECT max(number) AS number FROM usages WHERE session = ?');
    const sums = ['requests', 'inputTokens', 'outputTokens', 'cacheReadTokens', 'cacheWriteTokens', 'cacheWrite1hTokens', 'cost'].map((name) => `sum(${name})`);
    this.#usage = reader.prepareRows(
      `SELECT turn, min(time), model, currency, ${sums.join(', ')} FROM usages
       WHERE session = :session AND number > :after AND number <= :after + ${STEP_ROWS} AND time >= :since AND time < :until
       GROUP BY turn, time / ${QUARTER_MS}, model, currency, cost IS NULL, max(1, inputTokens / max(requests, 1) / ${LONG_REQUEST_STEP}) ORDER BY turn`,
    );
    this.#turns = reader.prepareRows('SELECT number, calls, startedAt, inputTokens + outputTokens FROM turns WHERE session = :session AND startedAt < :until');
    this.#waits = reader.prepareRows('SELECT askedAt, settledAt, expiresAt, outcome FROM requests WHERE session = :session AND askedAt >= :since AND askedAt < :until');
    this.#skipCalls = reader.prepare(`SELECT startedAt FROM calls WHERE startedAt >= ? AND startedAt < ? ORDER BY startedAt LIMIT 1 OFFSET ${STEP_ROWS}`);
    // Adding up here takes a third of the time that GROUP BY needs.
    this.#calls = reader.prepareRows(
      `SELECT tool, ms, outcome = 'failed' FROM calls
       WHERE startedAt >= :since AND startedAt < :until AND (:sessions IS NULL OR session IN (SELECT value FROM json_each(:sessions)))`,
    );
  }

  /** Returns usage in chunks, by session and turn. */
  *usage(query: PeriodQuery): Generator<readonly TurnUsage[], void, void> {
    const { since, until } = query;
    for (const sessions of this.#pages(query)) {
      let chunk: TurnUsage[] = [];
      for (const of of sessions) {
        const { session } = of;
        const calls = new Map<unknown, number>();
        for (const [turn, count, startedAt, tokens] of this.#turns({ session, until })) {
          calls.set(turn, Number(count));
          if (tokens === 0 && Number(startedAt) >= since) chunk.push({ ...of, ...NO_USAGE, turn: Number(turn), calls: Number(count), time: Number(startedAt) });
        }
        const last = Number(this.#lastUsage.get(session)?.number ?? 0);
        for (let after = 0; after < last; after += STEP_ROWS) {
          for (const row of this.#usage({ session, since, until, after })) chunk.push({ ...of, ...usageOf(row), calls: calls.get(row[0]) ?? 0 });
          if (chunk.length < CHUNK_ITEMS && last < STEP_ROWS) continue;
          yield chunk;
          chunk = [];
        }
      }
      yield chunk;
    }
  }

  /** Returns the questions that agents asked in the period, in chunks. */
  *waits(query: PeriodQuery): Generator<readonly Wait[], void, void> {
    const { since, until } = query;
    for (const sessions of this.#pages(query)) {
      yield sessions.flatMap((of) =>
        Array.from(this.#waits({ session: of.session, since, until }), ([askedAt, settledAt, expiresAt, outcome]) => ({
          ...of,
          askedAt: Number(askedAt),
          settledAt: numberOf(settledAt),
          expiresAt: numberOf(expiresAt),
          outcome: String(outcome),
        })),
      );
    }
  }

  /** Returns all tools, the one with the most time first, after several steps. */
  *tools(query: PeriodQuery): Generator<void, readonly ToolTotals[], void> {
    let sessions: string | null = null;
    if (query.agent !== undefined || query.folder !== undefined || query.session !== undefined) {
      const keys: number[] = [];
      for (const page of this.#pages(query)) {
        keys.push(...page.map(({ session }) => session));
        yield;
      }
      sessions = JSON.stringify(keys);
    }
    const tools = new Map<string, { calls: number; failed: number; ms: number; lengths: number[] }>();
    let { since } = query;
    while (since < query.until) {
      const next = Number(this.#skipCalls.get(since, query.until)?.startedAt ?? query.until);
      // Calls that start in the same millisecond must not stop the loop.
      const until = Math.max(next, since + 1);
      for (const [name, ms, failed] of this.#calls({ since, until, sessions })) {
        let tool = tools.get(String(name));
        if (tool === undefined) tools.set(String(name), (tool = { calls: 0, failed: 0, ms: 0, lengths: [] }));
        tool.calls += 1;
        tool.failed += Number(failed);
        if (ms === null) continue;
        tool.ms += Number(ms);
        const length = Math.floor(Math.log10(Math.max(1, Number(ms))) * CLASSES);
        tool.lengths[length] = (tool.lengths[length] ?? 0) + 1;
      }
      since = until;
      yield;
    }
    return Array.from(tools, ([tool, { lengths, ...totals }]) => ({ tool, ...totals, medianMs: medianOf(lengths) })).sort((a, b) => b.ms - a.ms || b.calls - a.calls);
  }

  *#pages({ since, until, agent, folder, session }: PeriodQuery): Generator<readonly SessionOfPeriod[], void, void> {
    let after = 0;
    for (;;) {
      const rows = this.#sessions({ since, until, agent: agent ?? null, folder: folder ?? null, session: session ?? null, after });
      const page = Array.from(rows, ([session, name, path]) => ({ session: Number(session), agent: String(name), folder: path === null ? null : String(path) }));
      if (page.length > 0) yield page;
      if (page.length < STEP_SESSIONS) return;
      after = page.at(-1)?.session ?? 0;
    }
  }
}

const NO_USAGE = {
  model: null,
  currency: null,
  requests: null,
  inputTokens: 0,
  outputTokens: 0,
  cacheReadTokens: 0,
  cacheWriteTokens: 0,
  cacheWrite1hTokens: 0,
  cost: null,
} as const;

function usageOf([turn, time, model, currency, requests, input, output, cacheRead, cacheWrite, cacheWrite1h, cost]: Row): Omit<TurnUsage, 'calls' | keyof SessionOfPeriod> {
  return {
    turn: numberOf(turn),
    time: Number(time),
    model: textOf(model),
    currency: textOf(currency),
    requests: numberOf(requests),
    inputTokens: Number(input),
    outputTokens: Number(output),
    cacheReadTokens: Number(cacheRead),
    cacheWriteTokens: Number(cacheWrite),
    cacheWrite1hTokens: Number(cacheWrite1h),
    cost: numberOf(cost),
  };
}

function textOf(value: Row[number] | undefined): string | null {
  return typeof value === 'string' ? value : null;
}

function numberOf(value: Row[number] | undefined): number | null {
  return typeof value === 'number' ? value : null;
}

function medianOf(lengths: readonly number[]): number | null {
  const half = lengths.reduce((sum, count) => sum + count, 0) / 2;
  let seen = 0;
  const found = lengths.findIndex((count) => (seen += count || 0) >= half && half > 0);
  return found < 0 ? null : Math.round(10 ** ((found + 0.5) / CLASSES));
}
