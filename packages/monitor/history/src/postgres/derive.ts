// Derives the search index and activities from the log. An activity is a session's state after
// applying its Events in epoch and seq order.
import type { AepEvent } from '@aepkit/envelope';
import { SEQUENCED } from '@aepkit/hub/durable';
import {
  digestName,
  type Head,
  limitBytes,
  type Query,
  spanCondition,
  unescaped,
} from '@aepkit/log-postgres/extend';
import {
  addEvent,
  type Call,
  type ChangeCounter,
  type Edit,
  emptyActivity,
  findForgottenRun,
  findSearchText,
  isNext,
  needsCount,
  readEvents,
  recallTurn,
  type SessionActivity,
  type Turn,
} from '@aepkit/model/activity';

import {
  type ArrivedEvent,
  findApprover,
  fold,
  reportsAnswer,
  type SentJson,
  TIME_COLUMNS,
  toRecency,
} from '../rules.js';
import { findEvent } from './queries.js';
import { CHANGES_FILES, RULES } from './schema.js';
import { jsonb } from './sql.js';

const STEP_EVENTS = 500;
/** Sessions that one step of a rebuild works on. */
const STEP_SESSIONS = 10;

/** A command can be stored under any source that has the same session name. */
const ANSWER_EVENTS = `SELECT json, sender FROM aepkit.events WHERE id_key IN ($1, $2)
  AND session + 0 IN (SELECT session FROM aepkit.sessions WHERE name_key = $3 AND source IS NOT NULL) ORDER BY pos + 0`;

/** A row from `@aepkit/model/activity`, such as a turn or call, as stored in the `facts` table. */
interface Fact {
  readonly session: number;
  readonly kind: string;
  readonly number: number;
  readonly time: number;
  readonly data: object;
}

const EVENT_COLUMNS = 'pos, session, kind, epoch, seq, time, json, arrived_at AS "arrivedAt"';

interface EventRow {
  readonly pos: number;
  readonly session: number;
  readonly kind: number;
  readonly epoch: number;
  readonly seq: number;
  readonly time: number;
  readonly json: string;
  readonly arrivedAt: number | null;
}

interface ActivityRow {
  readonly session: number;
  readonly source: string;
  readonly name: string;
  readonly json: string | null;
  readonly behind: boolean;
}

interface StoredActivity {
  readonly activity: SessionActivity;
  /** Set while the session is being rebuilt, after an upgrade or an out-of-order Event. */
  behind: boolean;
}

/**
 * Saves a step with optimistic locking. If the revision has changed, or a failover lost the Events
 * that the step read, `won` is empty and nothing is written. Each activity gets its own revision,
 * so `changes` can resume after any of them. `next_revision` follows the clock, so a failover never
 * reuses a revision.
 *
 * $1 is the starting revision, $2 is `Head.tag`, $3 is the offset reached, and $4 to $7 come from
 * `Step.changes`.
 */
const SAVE = `
  WITH won AS (
    UPDATE aepkit.state SET derived = $3, revision = aepkit.next_revision(revision) + jsonb_array_length($4)
    WHERE revision = $1 AND EXISTS (SELECT FROM aepkit.commits WHERE tag = $2) RETURNING revision
  ), saved AS (
    INSERT INTO aepkit.activities SELECT given.*, revision - jsonb_array_length($4) + row_number() OVER (), ${RULES}
    FROM won, jsonb_to_recordset($4) AS given (session bigint, json text, folder text, project text, branch text, behind boolean)
    ON CONFLICT (session) DO UPDATE SET json = excluded.json, folder = excluded.folder, project = excluded.project,
      branch = excluded.branch, behind = excluded.behind, revision = excluded.revision, rules = excluded.rules
  ), cleared AS (
    DELETE FROM aepkit.facts WHERE session = ANY ($5) AND EXISTS (SELECT FROM won)
  ), added AS (
    INSERT INTO aepkit.facts SELECT given.* FROM won, jsonb_populate_recordset(NULL::aepkit.facts, $6) AS given
    ON CONFLICT (session, kind, number) DO UPDATE SET time = excluded.time, data = excluded.data
  )
  INSERT INTO aepkit.search SELECT given.* FROM won, jsonb_populate_recordset(NULL::aepkit.search, $7) AS given`;

/**
 * Applies the next batch of Events to the activities and search index. If this process has lost its
 * lease in the meantime, {@link SAVE} discards the stale step.
 */
export async function derive(query: Query, head: Head, counter: ChangeCounter): Promise<void> {
  const [state] = await query<{ derived: number; revision: number }>(
    'SELECT derived, revision FROM aepkit.state',
  );
  if (state === undefined) return;
  const step = new Step(query);
  await step.rebuild(state.derived);
  // Bound the step by offset, since a LIMIT could make PostgreSQL sort all later Events.
  const upTo = Math.min(head.pos, state.derived + STEP_EVENTS);
  const derived = await step.read(state.derived, Math.max(state.derived, upTo));
  await step.countChanges(counter);
  await query(SAVE, state.revision, head.tag, derived, ...step.changes());
}

/** Collects the changes of one step in memory, so that one statement can store them. */
class Step {
  readonly #query: Query;
  readonly #sessions = new Map<number, StoredActivity>();
  readonly #cleared = new Set<number>();
  readonly #facts = new Map<string, Fact>();
  readonly #search: object[] = [];

  constructor(query: Query) {
    this.#query = query;
  }

  /** Reads the next Events of the log, and returns the offset that it has reached. */
  async read(after: number, upTo: number): Promise<number> {
    const sql = `SELECT ${EVENT_COLUMNS} FROM aepkit.events WHERE pos > $1 AND pos <= $2
      AND NOT EXISTS (SELECT FROM aepkit.deleted WHERE session = events.session) ORDER BY pos`;
    const rows = await this.#query<EventRow>(limitBytes(sql), after, upTo);
    const unloaded = rows.filter(
      ({ kind, session }) => kind === SEQUENCED && !this.#sessions.has(session),
    );
    await this.#loadActivities(
      'session = ANY ($1)',
      unloaded.map(({ session }) => session),
    );

    for (const { pos, session, kind, time, json, arrivedAt } of rows) {
      const event = JSON.parse(json) as AepEvent;
      const text = findSearchText(event)?.text;
      const indexed = text === undefined ? undefined : fold(text);
      this.#search.push({ pos, recency: toRecency(time, pos), text: indexed });
      // Events without a position of their own, such as commands, change no activity.
      if (kind === SEQUENCED) await this.#readEvent(session, { event, arrivedAt });
    }
    return rows.at(-1)?.pos ?? upTo;
  }

  /** Applies an Event to its activity, or starts a rebuild if the Event is out of order. */
  async #readEvent(session: number, arrived: ArrivedEvent): Promise<void> {
    const { event } = arrived;
    const empty = (): SessionActivity => emptyActivity(event.source, event.session ?? '');
    const stored = this.#sessions.get(session) ?? { activity: empty(), behind: false };
    if (!isNext(stored.activity, event)) {
      this.#sessions.set(session, { activity: empty(), behind: true });
      this.#cleared.add(session);
      return;
    }
    this.#sessions.set(session, stored);
    if (!stored.behind) await this.#applyEvent(session, stored.activity, arrived);
  }

  /** Advances the rebuild of the newest sessions that are `behind`, in position order. */
  async rebuild(upTo: number): Promise<void> {
    await this.#loadActivities(`behind ORDER BY last_time DESC LIMIT ${STEP_SESSIONS}`);
    for (const [session, stored] of this.#sessions) {
      const [epoch, seq] = stored.activity.last ?? [-1, -1];
      const span = await spanCondition(this.#query, 'session', session);
      // WITH TIES keeps Events that share a position on one page. If the byte limit still splits
      // them, the activity misses the later ones.
      const sql = `SELECT ${EVENT_COLUMNS} FROM aepkit.events WHERE session = $1 AND kind = ${SEQUENCED} AND (epoch, seq) > ($2, $3) AND pos <= $4 AND ${span}
        ORDER BY epoch, seq FETCH FIRST ${STEP_EVENTS} ROWS WITH TIES`;
      const rows = await this.#query<EventRow>(limitBytes(sql), session, epoch, seq, upTo);
      const events = rows.map(({ json, ...position }) => ({
        ...position,
        event: JSON.parse(json) as AepEvent,
      }));
      // Duplicate positions violate the protocol, but can happen. Break ties by id.
      events.sort(
        (a, b) => a.epoch - b.epoch || a.seq - b.seq || (a.event.id < b.event.id ? -1 : 1),
      );
      for (const arrived of events) await this.#applyEvent(session, stored.activity, arrived);
      // A short page may have hit the byte limit, so only an empty one marks the end.
      stored.behind = rows.length > 0;
    }
  }

  async countChanges(counter: ChangeCounter): Promise<void> {
    for (const [session, { activity, behind }] of this.#sessions) {
      if (behind || !needsCount(activity)) continue;
      const countSteps = counter.count(activity, {
        edits: (await this.#listFacts(session, 'edits', 'true')) as Edit[],
        calls: (await this.#listFacts(session, 'calls', CHANGES_FILES)) as Call[],
      });
      const readJson = async (id: string) =>
        (await findEvent(this.#query, activity.source, id))?.json;
      for (const [number, counts] of await readEvents(countSteps, readJson)) {
        const turn = await this.#findFact(session, 'turns', { number });
        if (turn !== undefined) Object.assign(turn.data, counts);
      }
    }
  }

  /** Returns the last parameters of {@link SAVE}. */
  changes(): unknown[] {
    const activities = Array.from(this.#sessions, ([session, { activity, behind }]) => ({
      session,
      json: JSON.stringify(activity),
      folder: activity.folder,
      project: activity.project,
      branch: activity.branches[0]?.name,
      behind,
    }));
    const facts = [...this.#facts.values()].filter(({ session }) => !this.#cleared.has(session));
    return [jsonb(activities), [...this.#cleared], jsonb(facts), jsonb(this.#search)];
  }

  async #loadActivities(condition: string, ...values: readonly unknown[]): Promise<void> {
    const rows = await this.#query<ActivityRow>(
      `SELECT session, source, name, json, behind FROM aepkit.activities JOIN aepkit.sessions USING (session) WHERE ${condition}`,
      ...values,
    );
    for (const { session, source, name, json, behind } of rows) {
      const activity =
        json === null
          ? emptyActivity(unescaped(source), unescaped(name))
          : (JSON.parse(json) as SessionActivity);
      this.#sessions.set(session, { activity, behind });
    }
  }

  async #applyEvent(
    session: number,
    activity: SessionActivity,
    { event, arrivedAt }: ArrivedEvent,
  ): Promise<void> {
    const run = findForgottenRun(activity, event);
    const turnFact =
      run === undefined ? undefined : await this.#findFact(session, 'turns', { run });
    if (turnFact !== undefined) recallTurn(activity, turnFact.data as Turn);

    for (const change of addEvent(activity, event, arrivedAt ?? undefined)) {
      if (change.kind === 'correction') {
        const call = await this.#findFact(session, 'calls', { number: change.row.number });
        if (call !== undefined) Object.assign(call.data, change.row);
        continue;
      }
      if (change.kind === 'request' && reportsAnswer(event)) {
        const keys = [event.id, event.cause, event.session].map(digestName);
        const stored = await this.#query<SentJson>(ANSWER_EVENTS, ...keys);
        Object.assign(change.row, { approver: findApprover(change.row, event, stored) });
      }
      const data = change.row;
      const kind = `${change.kind}s` as const;
      this.#putFact({
        session,
        kind,
        number: data.number,
        time: Number(Reflect.get(data, TIME_COLUMNS[kind])),
        data,
      });
    }
  }

  /** Finds the latest fact of a kind with these values. Changes to it are saved with the step. */
  async #findFact(session: number, kind: string, values: object): Promise<Fact | undefined> {
    const hasValues = ({ data }: Fact): boolean =>
      Object.entries(values).every(([name, value]) => Reflect.get(data, name) === value);
    const pendingFact = [...this.#facts.values()].findLast(
      (fact) => fact.session === session && fact.kind === kind && hasValues(fact),
    );
    if (pendingFact !== undefined) return pendingFact;
    const sql =
      'SELECT * FROM aepkit.facts WHERE session = $1 AND kind = $2 AND data @> $3 ORDER BY number DESC LIMIT 1';
    const [stored] = await this.#query<Fact>(sql, session, kind, jsonb(values));
    if (stored !== undefined) this.#putFact(stored);
    return stored;
  }

  /** Returns the stored rows of a kind that match `condition`, plus all of this step's rows. */
  async #listFacts(session: number, kind: string, condition: string): Promise<object[]> {
    const sql = `SELECT * FROM aepkit.facts WHERE session = $1 AND kind = $2 AND ${condition}`;
    const facts = [...(await this.#query<Fact>(sql, session, kind)), ...this.#facts.values()];
    const matches = facts.filter((fact) => fact.session === session && fact.kind === kind);
    return [...new Map(matches.map(({ number, data }) => [number, data])).values()];
  }

  #putFact(fact: Fact): void {
    this.#facts.set(`${fact.session} ${fact.kind} ${fact.number}`, fact);
  }
}
