import { type AepEvent, canonicalJson, type Capture, type JsonValue, type WireEvent } from '@aepkit/envelope';

/** One hook call of an agent. */
export interface RecordedCall {
  readonly payload: Readonly<Record<string, unknown>>;
  /** Whether the user can answer it in aepkit. */
  readonly held?: boolean;
  /** Until when, in milliseconds since the epoch. */
  readonly expiresAt?: number;
}

/** Methods of a `HookAdapter` that the tests use. */
export interface TestedAdapter<Stored> {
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

/** Every capture level, and the default, which mixes levels. */
const LEVELS = ['none', 'metadata', 'redacted', 'full', 'default'] as const;
type Level = (typeof LEVELS)[number];

const redactor: CreateOptions['redactor'] = { text: markSpaces, value: (value) => mapStrings(value, markSpaces) };

/**
 * Returns the Events of hook calls as text, to compare with a file: for each call its Events, and for each Event its payload at each capture
 * level. Redacted strings have `_` instead of spaces. The Events have to be the same whether the adapter handles the call or a stored record of it.
 */
export function describeHookEvents<Stored>(create: (options: CreateOptions) => TestedAdapter<Stored>, calls: readonly RecordedCall[]): string {
  const levels = LEVELS.map((level) => ({ level, events: eventsAt(level, create, calls) }));
  const lines = calls.flatMap(({ payload }, index) => {
    const title = `${index + 1} ${String(payload.session_id)} ${String(payload.hook_event_name)}`;
    const groups = Map.groupBy(levels, ({ events }) => JSON.stringify(events[index]?.map(withoutPayload)));
    return [title, ...[...groups.values()].flatMap((alike) => describeCall(alike.map(({ level, events }) => ({ level, events: events[index] ?? [] }))))];
  });
  return `${lines.join('\n')}\n`;
}

/** Returns the Events of stored records, the lines of a spool, as text to compare with a file. */
export function describeRecordEvents<Stored>(create: (options: CreateOptions) => TestedAdapter<Stored>, lines: readonly string[]): string {
  let ids = 0;
  const adapter = create({ host: 'box', ceiling: 'full', redactor, now: () => Date.UTC(2026, 0, 1), createId: () => `id-${(ids += 1)}` });
  const described = lines.flatMap((line, index) => {
    const record = JSON.parse(line) as { readonly session: string; readonly hook: string };
    return [`${index + 1} ${record.session} ${record.hook}`, ...adapter.place(adapter.parse(record)).map(({ event }) => `  ${canonical(event)}`)];
  });
  return `${described.join('\n')}\n`;
}

function eventsAt<Stored>(level: Level, create: (options: CreateOptions) => TestedAdapter<Stored>, calls: readonly RecordedCall[]): AepEvent[][] {
  let call = 0;
  let ids = 0;
  const options: CreateOptions = {
    host: 'box',
    ...(level === 'default' ? {} : { ceiling: level }),
    redactor,
    now: () => Date.UTC(2026, 0, 1) + call * 1000,
    createId: () => `${call}-${(ids += 1)}`,
  };
  const [direct, reader, placer] = [create(options), create(options), create(options)];
  return calls.map(({ payload, ...reading }) => {
    call += 1;
    ids = 0;
    const events = direct.handle(payload, reading).map(({ event }) => event);
    ids = 0;
    const stored: unknown = JSON.parse(JSON.stringify(reader.read(payload, reading)));
    const placed = placer.place(placer.parse(stored)).map(({ event }) => event);
    if (canonical(placed) !== canonical(events)) throw new Error(`call ${call} gives other Events by way of its record: ${canonical(placed)} instead of ${canonical(events)}`);
    return events;
  });
}

function describeCall(alike: readonly { readonly level: Level; readonly events: readonly AepEvent[] }[]): string[] {
  const [first] = alike;
  const some = alike.length < LEVELS.length ? [`  only at ${alike.map(({ level }) => level).join(', ')}:`] : [];
  if (first === undefined || first.events.length === 0) return [...some, '  no Event'];
  return [
    ...some,
    ...first.events.flatMap((event, index) => {
      const payloads = Map.groupBy(alike, ({ events }) => `${events[index]?.capture ?? 'no capture'} ${events[index]?.data === undefined ? 'without data' : canonical(events[index].data)}`);
      return [`  ${withoutPayload(event)}`, ...[...payloads].map(([payload, same]) => `    ${same.map(({ level }) => level).join(', ')}: ${payload}`)];
    }),
  ];
}

function withoutPayload({ data: _, capture: __, ...envelope }: AepEvent): string {
  return canonical(envelope);
}

/** Returns JSON text with sorted members, because their order may change. */
const canonical = (value: unknown): string => canonicalJson(value as JsonValue);

function markSpaces(text: string): string {
  return text.replaceAll(' ', '_');
}

function mapStrings(value: JsonValue, map: (text: string) => string): JsonValue {
  if (typeof value === 'string') return map(value);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item: JsonValue) => mapStrings(item, map));
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, mapStrings(item, map)]));
}
