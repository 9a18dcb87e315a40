import { appendFile, readFile, rm } from 'node:fs/promises';
import { dirname } from 'node:path';

import { type Principal, type Scope, senderOf } from '@aepkit/access';
import { transcriptStep } from '@aepkit/adapters/kit';
import { BoundedMap, coalesced, serial, tryParseJson } from '@aepkit/utils';
import { orMissing, replaceFile, syncFolder } from '@aepkit/utils/files';
import { Slices } from '@aepkit/utils/slices';

import type { TraceSteps } from '../live/index.js';
import type { AgentSpan, BufferedTrace } from '../otlp/genai.js';
import { findKept, type Kept, type Lower, lowerSpan } from './lower-span.js';

const MAX_ARGUMENT_NAMES = 100;

interface Line {
  readonly caller: Omit<Principal, 'scopes'> & { readonly scopes: readonly Scope[] };
  readonly span: AgentSpan;
}

/** Keeps the buffered spans in a JSONL file, at the capture level, to survive a power cut. */
export class SpanJournal {
  readonly #path: string;
  readonly #steps: TraceSteps;
  /** The lines that are still needed, by {@link toKey}. */
  readonly #lines = new Map<string, string>();
  readonly #argumentNames = new BoundedMap<string>(MAX_ARGUMENT_NAMES);
  readonly #queue = serial();
  /** The lines for the next flush, which concurrent requests share. */
  #pending = new Map<string, string>();
  /** Whether the file's name has been flushed too. */
  #isListed = false;
  #staleChars = 0;
  #chars = 0;

  constructor(path: string, steps: TraceSteps) {
    this.#path = path;
    this.#steps = steps;
  }

  /** Returns what the previous monitor left behind. A torn line was never acknowledged. */
  async recover(): Promise<{ span: AgentSpan; caller: Principal }[]> {
    const text = (await orMissing(readFile(this.#path, 'utf8'))) ?? '';
    return text.split('\n').flatMap((json) => {
      const { span, caller: saved } = (tryParseJson(json) ?? {}) as Partial<Line>;
      if (span === undefined || saved === undefined) return [];
      const caller = { ...saved, scopes: new Set(saved.scopes) };
      this.#keep(toKey(span, caller), json);
      return [{ span, caller }];
    });
  }

  async add(spans: readonly AgentSpan[], caller: Principal): Promise<void> {
    let kept: Kept | undefined;
    const saved = { ...caller, scopes: [...caller.scopes] };
    const lines = new Map<string, string>();
    const slices = new Slices();
    for (const span of spans.toSorted((a, b) => a.endMs - b.endMs)) {
      await slices.next();
      for (const [call, name] of span.argumentNames ?? []) this.#argumentNames.set(call, name);
      // A span may not name its session, so all of an agent's spans share their known secrets.
      const lower: Lower = (hook, members, event) => {
        const common = { session_id: `spans of ${span.agent}`, hook_event_name: hook };
        const step = transcriptStep(common, { id: '', time: span.endMs, members, event });
        return this.#steps.lower(span.agent, step, caller);
      };
      kept ??= await findKept(lower);
      const lowering = { ...kept, lower, argumentNames: this.#argumentNames };
      const line: Line = { caller: saved, span: await lowerSpan(span, lowering) };
      lines.set(toKey(span, caller), JSON.stringify(line));
    }
    for (const [key, json] of lines) this.#pending.set(key, json);
    await this.#flush();
  }

  readonly #flush = coalesced(async () => {
    const added = [...this.#pending].filter(([key]) => !this.#lines.has(key));
    this.#pending = new Map();
    if (added.length === 0) return;
    // The leading line break ends any torn line.
    const text = added.map(([, json]) => `\n${json}`).join('');
    await appendFile(this.#path, text, { mode: 0o600, flush: true });
    if (!this.#isListed) await syncFolder(dirname(this.#path));
    this.#isListed = true;
    for (const [key, json] of added) this.#keep(key, json);
  }, this.#queue);

  /** Forgets spans. They leave the file once they make up half of it, or now with `erase`. */
  remove(traces: readonly BufferedTrace<Principal>[], { erase = false } = {}): Promise<void> {
    return this.#queue(async () => {
      const keys = traces.flatMap(({ spans, caller }) => spans.map((span) => toKey(span, caller)));
      for (const key of keys) {
        this.#staleChars += this.#lines.get(key)?.length ?? 0;
        this.#lines.delete(key);
      }
      if (!erase && (keys.length === 0 || this.#staleChars * 2 < this.#chars)) return;
      this.#isListed = false;
      if (this.#lines.size === 0) await rm(this.#path, { force: true });
      else await replaceFile(this.#path, [...this.#lines.values()].join('\n'));
      this.#chars -= this.#staleChars;
      this.#staleChars = 0;
    });
  }

  #keep(key: string, json: string): void {
    this.#lines.set(key, json);
    this.#chars += json.length;
  }
}

function toKey({ agent, traceId, spanId }: AgentSpan, caller: Principal): string {
  return `${senderOf(caller)} ${agent} ${traceId} ${spanId}`;
}
