import type { JsonValue } from '@aepkit/envelope';

/** Fields shared by all cases. */
export interface CaseBase {
  /** Unique in the corpus. Starts with the area, for example `envelope/type-upper-case`. */
  readonly id: string;
  /**
   * The clauses that a wrong answer violates. Empty if the case only reflects our interpretation.
   */
  readonly clauses: readonly string[];
  /** A sentence with the expected outcome, followed by the clauses in brackets. */
  readonly title: string;
  /** Why this answer is correct. */
  readonly reason: string;
}

/** An Event, as a JSON value or, if the exact characters matter, as JSON text. */
export type EventInput = { readonly event: JsonValue } | { readonly text: string };

/** Is it a valid Event? `base64` contains bytes that are not text. */
export type EnvelopeCase = CaseBase &
  (EventInput | { readonly base64: string }) & { readonly verdict: 'accept' | 'reject' };

/** Does `data` match the schema of the type? These Events declare the capture level `full`. */
export type PayloadCase = CaseBase & EventInput & { readonly verdict: 'accept' | 'reject' };

/** May an emitter send this Event? Ignoring a recommendation is allowed. */
export type EmissionCase = CaseBase & EventInput & { readonly verdict: 'accept' | 'reject' };

/** Does an emitting library accept these extension attributes? */
export type ExtensionsCase = CaseBase & {
  readonly text: string;
  readonly verdict: 'accept' | 'reject';
};

/** Does the filter match the Event? */
export type AttrMatchCase = CaseBase &
  EventInput & { readonly filter: string; readonly verdict: 'match' | 'no-match' | 'reject' };

/** What does an endpoint without redaction deliver for this Event under the given ceiling? */
export type CaptureCase = CaseBase &
  EventInput & {
    readonly ceiling: 'none' | 'metadata' | 'redacted' | 'full';
    /** JSON text. Compared as a JSON value with exact numbers. */
    readonly expected: string;
    /** Whether the text must be identical. */
    readonly verbatim?: true;
  };

/** The kinds of issue that a stream validator can find. */
export const STREAM_FINDINGS = [
  'id-collision',
  'order',
  'run-terminal',
  'session-end',
  'attention-terminal',
  'attention-open',
  'attention-subject',
  'answer',
  'ack',
] as const;

/** What a case can expect to be wrong with a stream. */
export type StreamFinding = (typeof STREAM_FINDINGS)[number];

/** Which issues do these Events have, taken in emission order? */
export type StreamCase = CaseBase & {
  readonly events: readonly JsonValue[];
  /** Each kind is listed once, however often it occurs. */
  readonly expected: readonly StreamFinding[];
};

/** What is the digest of the JSON value? */
export type DigestCase = CaseBase & { readonly text: string; readonly expected: string };

/** What an operator has configured for the redaction pipeline (AEP-0003 §9.4). */
export interface RedactionSettings {
  /**
   * Values of the variables and keys that are listed as secret.
   *
   * @defaultValue none
   */
  readonly secretValues?: readonly string[];
  /** The user's home directory. */
  readonly home?: string;
  /** `false` turns off the rule for personal data. */
  readonly pii?: false;
}

/** How is this free text redacted? A pipeline may remove more than is required. */
export type RedactionCase = CaseBase & {
  readonly text: string;
  readonly settings?: RedactionSettings;
  /** Strings that the result must lack, and strings that it must contain. */
  readonly expected: { readonly lacks: readonly string[]; readonly contains: readonly string[] };
};

/** A position in a session. */
export interface Position {
  readonly epoch: number;
  readonly seq: number;
}

/** Which of two positions in a session comes first? */
export type OrderCase = CaseBase & {
  readonly a: Position;
  readonly b: Position;
  readonly expected: 'a' | 'b' | 'same';
};

/** What is the `id:` field of the SSE message? `null` if there is none. */
export type SseIdCase = CaseBase & EventInput & { readonly expected: string | null };

/** Which position does a `Last-Event-ID` contain? `null` if none. */
export type LastEventIdCase = CaseBase & {
  readonly text: string;
  readonly expected: (Position & { readonly session: string }) | null;
};

/** Maps each area to its case type. */
export interface Areas {
  readonly envelope: EnvelopeCase;
  readonly payload: PayloadCase;
  readonly emission: EmissionCase;
  readonly extensions: ExtensionsCase;
  readonly 'attr-match': AttrMatchCase;
  readonly capture: CaptureCase;
  readonly redaction: RedactionCase;
  readonly stream: StreamCase;
  readonly digest: DigestCase;
  readonly order: OrderCase;
  readonly 'sse-id': SseIdCase;
  readonly 'last-event-id': LastEventIdCase;
}

/** An area of the corpus, which is also its folder name. */
export type Area = keyof Areas;

export const AREAS: readonly Area[] = [
  'envelope',
  'payload',
  'emission',
  'extensions',
  'attr-match',
  'capture',
  'redaction',
  'stream',
  'digest',
  'order',
  'sse-id',
  'last-event-id',
];

/** A case with its area. */
export type CorpusCase = { [A in Area]: { readonly area: A; readonly case: Areas[A] } }[Area];
