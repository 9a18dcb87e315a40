// An agent's own `AEP_CAPTURE` only shows in what its hooks have sent. So an import stores no more
// of a turn than they did.
import { type AepEvent, type Capture, captureOf, timeMs } from '@aepkit/envelope';
import { captureRank } from '@aepkit/envelope/internal';
import { plainType } from '@aepkit/model/activity';
import { gate } from '@aepkit/taxonomy';

import { MATCH_WINDOW_MS } from './match-keys.js';

/** The Events that have content whenever their level allows it, and whose level each shows. */
const WITNESSES = new Map<string, 'run' | 'tool'>([
  ['run.started', 'run'],
  ['run.finished', 'run'],
  ['tool.requested', 'tool'],
]);

/** The highest levels within a turn. */
interface Levels {
  readonly time: number;
  run?: Capture;
  tool?: Capture;
}

/** The capture levels at which hooks have reported one session. */
export class HookLevels {
  /** By run, in the order that they were reported. */
  readonly #turns = new Map<string, Levels>();
  /** When no hooks were reporting: before their first call, and after each end of the session. */
  readonly #gaps = [{ from: -Infinity, to: Infinity }];
  #start: Levels | undefined;

  add(event: AepEvent): void {
    const { type, run } = event;
    const level = captureOf(event);
    const time = timeMs(event.time);
    if (type === 'session.started') this.#start = { run: level, time };
    if (plainType(type) === 'session.ended') this.#gaps.push({ from: time, to: Infinity });
    const category = WITNESSES.get(type);
    if (category !== undefined || type === 'session.started') {
      for (const gap of this.#gaps) gap.to = Math.min(gap.to, time);
    }
    if (category === undefined || run === undefined) return;
    const turn: Levels = this.#turns.get(run) ?? { time };
    if (captureRank(level) >= captureRank(turn[category] ?? 'none')) turn[category] = level;
    this.#turns.set(run, turn);
  }

  /** Lowers a transcript's Event. Those from a time without hooks stay as they are. */
  limit(event: AepEvent): AepEvent {
    if (this.#start === undefined && this.#turns.size === 0) return event;
    const level = this.#findLevel(event) ?? 'full';
    return captureRank(captureOf(event)) > captureRank(level) ? gate(event, level).event : event;
  }

  #findLevel({ type, run = '', time }: AepEvent): Capture | undefined {
    const [category] = plainType(type).split('.');
    const turn = this.#turns.get(run) ?? this.#findTurnAt(timeMs(time), category);
    if (turn === undefined) return undefined;
    // The default level keeps a session's title and folder, but no prompt.
    if (category === 'session') return this.#start?.run ?? turn.run;
    return category === 'tool' ? (turn.tool ?? turn.run) : (turn.run ?? turn.tool);
  }

  #findTurnAt(time: number, category: string | undefined): Levels | undefined {
    // A later title can still describe the turns that hooks reported.
    const gaps = category === 'session' ? this.#gaps.slice(0, 1) : this.#gaps;
    if (gaps.some(({ from, to }) => time > from + MATCH_WINDOW_MS && time < to - MATCH_WINDOW_MS)) {
      return undefined;
    }
    const turns = [...this.#turns.values()];
    return turns.findLast((each) => each.time <= time) ?? turns[0] ?? this.#start;
  }
}
