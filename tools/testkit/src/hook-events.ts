import type { AepEvent, Capture, JsonValue, WireEvent } from '@aepkit/envelope';
import { canonicalJson } from '@aepkit/envelope/internal';

/** One hook call of an agent. */
export interface RecordedCall {
  readonly payload: Readonly<Record<string, unknown>>;
  /** Whether the user can answer it in aepkit. */
  readonly isWaiting?: boolean;
  /** End of the wait for that answer, in milliseconds since 1970. */
  readonly expiresAt?: number;
}

/**
 * Methods of a `HookAdapter` that the tests use. This package cannot import `@aepkit/adapters/kit`,
 * whose tests depend on it.
 */
interface TestedAdapter<Stored> {
  read(payload: unknown, options?: object): Stored;
  parse(record: unknown): Stored;
  place(record: Stored): readonly WireEvent[];
  handle(payload: unknown, options?: object): readonly WireEvent[];
}

interface CreateOptions {
  readonly host: string;
  readonly ceiling?: Capture;
  readonly redactor: { text(text: string): string; value(value: JsonValue): JsonValue };
  readonly now: () => number;
  readonly createId: () => string;
}

/**
 * Every capture level, and the default: `redacted` for `attention.*` Events, and `metadata` for the
 * rest.
 */
const LEVELS = ['none', 'metadata', 'redacted', 'full', 'default'] as const;
type Level = (typeof LEVELS)[number];

/** Marks each string that it gets, with `_` in place of spaces. */
const redactor: CreateOptions['redactor'] = {
  text: (text) => text.replaceAll(' ', '_'),
  value: (value) =>
    JSON.parse(JSON.stringify(value), (_, item) =>
      typeof item === 'string' ? redactor.text(item) : item,
    ),
};

/**
 * Returns the Events of hook calls as text, to compare with a file: for each call its Events, and
 * for each Event its payload at each capture level. Redacted strings have `_` instead of spaces.
 * The Events have to be the same whether the adapter handles the call or a stored record of it.
 */
export function describeHookEvents<Stored>(
  create: (options: CreateOptions) => TestedAdapter<Stored>,
  calls: readonly RecordedCall[],
): string {
  const eventsByLevel = LEVELS.map((level) => ({ level, ofCalls: eventsAt(level, create, calls) }));
  const lines = calls.flatMap(({ payload }, index) => {
    const title = `${index + 1} ${String(payload.session_id)} ${String(payload.hook_event_name)}`;
    const results = eventsByLevel.map(({ level, ofCalls }) => ({ level, events: ofCalls[index]! }));
    const groups = Map.groupBy(results, ({ events }) => events.map(withoutPayload).join());
    return [title, ...[...groups.values()].flatMap(describeCall)];
  });
  return `${lines.join('\n')}\n`;
}

/**
 * Returns the Events of each call at one level. Throws if a stored record of the call gives other
 * Events.
 */
function eventsAt<Stored>(
  level: Level,
  create: (options: CreateOptions) => TestedAdapter<Stored>,
  calls: readonly RecordedCall[],
): AepEvent[][] {
  let call = 0;
  let ids = 0;
  const options: CreateOptions = {
    host: 'box',
    ...(level === 'default' ? {} : { ceiling: level }),
    redactor,
    now: () => Date.UTC(2026, 0, 1) + call * 1000,
    createId() {
      ids += 1;
      return `${call}-${ids}`;
    },
  };
  // Adapters have state, so `handle`, `read` and `place` each get their own. `ids` is reset before
  // `handle` and before `read`, so that both create the same ids.
  const direct = create(options);
  const reader = create(options);
  const placer = create(options);

  return calls.map(({ payload, ...reading }) => {
    call += 1;
    ids = 0;
    const events = direct.handle(payload, reading).map(({ event }) => event);
    ids = 0;
    const stored: unknown = JSON.parse(JSON.stringify(reader.read(payload, reading)));
    const placed = placer.place(placer.parse(stored)).map(({ event }) => event);
    if (canonical(placed) !== canonical(events)) {
      throw new Error(
        `call ${call} gives other Events by way of its record: ${canonical(placed)} instead of ${canonical(events)}`,
      );
    }
    return events;
  });
}

/** Describes the Events of one call, for levels at which only their payloads differ. */
function describeCall(
  results: readonly { readonly level: Level; readonly events: readonly AepEvent[] }[],
): string[] {
  const listLevels = (some: typeof results): string => some.map(({ level }) => level).join(', ');
  const heading = results.length < LEVELS.length ? [`  only at ${listLevels(results)}:`] : [];
  const lines = results[0]!.events.flatMap((event, index) => {
    const payloads = Map.groupBy(results, ({ events }) => describePayload(events[index]!));
    return [
      `  ${withoutPayload(event)}`,
      ...Array.from(payloads, ([payload, same]) => `    ${listLevels(same)}: ${payload}`),
    ];
  });
  return [...heading, ...(lines.length === 0 ? ['  no Event'] : lines)];
}

function describePayload({ capture, data }: AepEvent): string {
  return `${capture ?? 'no capture'} ${data === undefined ? 'without data' : canonical(data)}`;
}

function withoutPayload({ data: _, capture: __, ...envelope }: AepEvent): string {
  return canonical(envelope);
}

/** Returns JSON text with sorted members, because their order may change. */
const canonical = (value: unknown): string => canonicalJson(value as JsonValue);
