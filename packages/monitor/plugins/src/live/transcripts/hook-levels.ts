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
  #start: Levels | undefined;

  add(event: AepEvent): void {
    const { type, run } = event;
    const level = captureOf(event);
    const time = timeMs(event.time);
    if (type === 'session.started') this.#start = { run: level, time };
    const category = WITNESSES.get(type);
    if (category === undefined || run === undefined) return;
    const turn: Levels = this.#turns.get(run) ?? { time };
    if (captureRank(level) >= captureRank(turn[category] ?? 'none')) turn[category] = level;
    this.#turns.set(run, turn);
  }

  /** Lowers a transcript's Event. Those from before the first hook call stay as they are. */
  limit(event: AepEvent): AepEvent {
    const level = this.#findLevel(event) ?? 'full';
    return captureRank(captureOf(event)) > captureRank(level) ? gate(event, level).event : event;
  }

  #findLevel({ type, run = '', time }: AepEvent): Capture | undefined {
    const turn = this.#turns.get(run) ?? this.#findTurnAt(timeMs(time));
    if (turn === undefined) return undefined;
    const [category] = plainType(type).split('.');
    // The default level keeps a session's title and folder, but no prompt.
    if (category === 'session') return this.#start?.run ?? turn.run;
    return category === 'tool' ? (turn.tool ?? turn.run) : (turn.run ?? turn.tool);
  }

  #findTurnAt(time: number): Levels | undefined {
    const turns = [...this.#turns.values()];
    if (time < ((this.#start ?? turns[0])?.time ?? Infinity) - MATCH_WINDOW_MS) return undefined;
    return turns.findLast((each) => each.time <= time) ?? turns[0] ?? this.#start;
  }
}
