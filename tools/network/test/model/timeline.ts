import { setImmediate } from 'node:timers/promises';

import type { Timers } from '@aepkit/utils';

import type { Moment } from './history.js';

/** A message moves on within this many turns of the event loop. Each filtered Event takes one. */
const TURNS = 8;

/** Orders everything that happens in a scenario, and can tell when nothing moves anymore. */
export class Timeline {
  /** What happened, for people. */
  readonly trace: string[] = [];
  readonly #pending = new Set<Promise<unknown>>();
  #moment = 0;

  /** Returns a moment that's later than all before it. */
  now(note?: string): Moment {
    if (note !== undefined) this.trace.push(`    ${note}`);
    this.#moment += 1;
    return this.#moment;
  }

  /** Returns the same object, except that {@link settle} waits for its methods and iterators. */
  watch<Target extends object>(target: Target): Target {
    return new Proxy(target, {
      get: (_, name) => {
        const member: unknown = Reflect.get(target, name);
        if (typeof member !== 'function') return member;
        return (...values: unknown[]) => this.#track(Reflect.apply(member, target, values));
      },
    });
  }

  async settle(): Promise<void> {
    let before: Moment;
    do {
      before = this.#moment;
      await Promise.all(this.#pending);
      for (let turn = 0; turn < TURNS; turn++) await setImmediate();
    } while (before !== this.#moment || this.#pending.size > 0);
  }

  #track(result: unknown): unknown {
    if (result instanceof Promise) {
      const finish = (): void => {
        this.#pending.delete(finished);
        this.now();
      };
      const finished = result.then(finish, finish);
      this.#pending.add(finished);
    }
    return Symbol.asyncIterator in Object(result) ? this.watch(result as object) : result;
  }
}

/** Waits for the real clock to move on, so that a commit's time tells its side of a fault. */
export async function nextMillisecond(): Promise<void> {
  const start = Date.now();
  while (Date.now() <= start) await setImmediate();
}

/**
 * Until it's disposed of, timers of a second or more only fire in `advance`. `fakeClock` won't do,
 * since the databases and their drivers live in real time.
 */
export function holdTimers(timers: Timers) {
  const real = { setTimeout: timers.setTimeout.bind(timers), clearTimeout };
  const held = new Set<{ leftMs: number; readonly fire: () => void }>();
  timers.setTimeout = (fire, ms) => {
    if (ms < 1000) return real.setTimeout(fire, ms);
    const timer = { leftMs: ms, fire };
    held.add(timer);
    return timer;
  };
  globalThis.clearTimeout = (timer) => {
    if (!held.delete(timer as never)) real.clearTimeout(timer);
  };
  return {
    advance(seconds: number): void {
      for (let second = 0; second < seconds; second++) {
        for (const timer of [...held]) {
          timer.leftMs -= 1000;
          if (timer.leftMs <= 0 && held.delete(timer)) timer.fire();
        }
      }
    },
    [Symbol.dispose](): void {
      timers.setTimeout = real.setTimeout;
      globalThis.clearTimeout = real.clearTimeout;
    },
  };
}
