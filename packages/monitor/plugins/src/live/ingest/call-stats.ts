import { type Principal, senderOf } from '@aepkit/access';
import type { HookRecord } from '@aepkit/adapters/kit';
import { AGENTS } from '@aepkit/agents';
import { hookFolder } from '@aepkit/agents/folders';
import { countLostCalls } from '@aepkit/agents/lost-calls';
import type { History } from '@aepkit/history';
import type { HookState } from '@aepkit/model/api';
import type { Host } from '@aepkit/plugin';

const SAVE_INTERVAL_MS = 60_000;

interface CallStatsDeps extends Pick<Host, 'ignored' | 'logger'> {
  readonly history: Pick<History, 'checkpoint' | 'setCheckpoint'>;
  readonly data: string;
}

/** Tracks which hook calls arrive and which are lost, for `GET /api/agents` and `aep doctor`. */
export class CallStats {
  readonly #deps: CallStatsDeps;
  readonly #lastCalls = new Map<string, { readonly calledAt: number; readonly savedAt: number }>();
  /** The session id of each agent's latest probe from `aep doctor`. */
  readonly #lastProbes = new Map<string, string>();

  constructor(deps: CallStatsDeps) {
    this.#deps = deps;
  }

  onStored({ agent }: HookRecord): void {
    const calledAt = Date.now();
    const savedAt = this.#lastCalls.get(agent)?.savedAt ?? 0;
    const isDue = Math.abs(calledAt - savedAt) >= SAVE_INTERVAL_MS;
    this.#lastCalls.set(agent, { calledAt, savedAt: isDue ? calledAt : savedAt });
    if (isDue) void this.#save(agent, calledAt);
  }

  onProbe({ agent, session }: HookRecord): void {
    this.#lastProbes.set(agent, session);
  }

  /** @param agent taken from the rejected record, so it can be any string */
  onRejected(agent: string, code: string, caller: Principal): void {
    this.#deps.ignored.add({
      sender: senderOf(caller),
      origin: AGENTS.has(agent) ? agent : undefined,
      unit: 'hook call',
      reason: `rejected: ${code}`,
      remedy: "To fill the gaps from your agents' transcripts, run: aep history import --from all",
    });
  }

  onUnreadable(agent: string, reason: string): void {
    this.onLost(1, `a call from ${agent} was unreadable`);
    this.#deps.logger.warn({ agent, reason }, 'dropped an unreadable hook call');
  }

  onLost(count: number, reason: string): void {
    void countLostCalls(hookFolder(this.#deps.data), count, reason);
  }

  async read(agent: string): Promise<Pick<HookState, 'lastCallAt' | 'lastProbe'>> {
    const calledAt = this.#lastCalls.get(agent)?.calledAt;
    return {
      lastCallAt: calledAt ?? (await this.#deps.history.checkpoint(checkpointName(agent))) ?? null,
      lastProbe: this.#lastProbes.get(agent),
    };
  }

  async close(): Promise<void> {
    for (const [agent, { calledAt, savedAt }] of this.#lastCalls) {
      if (calledAt !== savedAt) await this.#save(agent, calledAt);
    }
  }

  /** Best effort. If the history is failing, the hook calls themselves report that. */
  async #save(agent: string, time: number): Promise<void> {
    await this.#deps.history.setCheckpoint(checkpointName(agent), time).catch(() => undefined);
  }
}

function checkpointName(agent: string): string {
  return `last hook call of ${agent}`;
}
