// TEMPORARY: the faults that issue 85 has yet to fix. Delete each entry with its fix, and this file
// with the last one.
import { commitsOf, type History, isLostUpstream, isShownByCursor } from './history.js';
import { wasEverGone } from './oracle.js';
import { AMPLE } from './scenario.js';
import { type Excuse, forEvents, forGaps, REPEATED, UNTOLD } from './tolerated.js';

const UNDELIVERED = 'still stored, but never delivered';

function hasSmallCache({ log, limits }: History): boolean {
  return ['files', 'JetStream'].includes(log) && Math.min(limits.depth, limits.room) < AMPLE;
}

export const UNFIXED: Readonly<Record<string, Excuse>> = {
  // Item 4
  'a restart in memory refuses the cursor': forEvents(
    [UNDELIVERED, 'delivered out of order'],
    (_, { undos }) => undos.some(({ cause }) => cause === 'restart'),
  ),
  'a restore refuses the cursor': forEvents(
    [UNDELIVERED, 'delivered out of order'],
    (_, { undos }) => undos.some(({ cause }) => cause === 'restore'),
  ),
  'the client abandons its cursor': (violation, { requests }) =>
    !['stored twice', 'acknowledged, but not stored'].includes(violation.rule) &&
    requests.some(({ cursor }, index) => cursor === '' && Boolean(requests[index - 1]?.cursor)),

  // Item 5
  'a position beyond the cache finds nothing': forEvents(
    [UNDELIVERED, 'lost in silence'],
    ({ id }, history) =>
      history.consumer.resumesBy === 'positions' &&
      hasSmallCache(history) &&
      history.end.ids.includes(id),
  ),
  'files miss a duplicate beyond the cache': forEvents(
    ['stored twice', ...REPEATED],
    (event, history) =>
      history.log === 'files' && hasSmallCache(history) && commitsOf(event).length > 1,
  ),
  'files miss a duplicate after a loss': forEvents(
    ['stored twice', ...REPEATED],
    (event, { log, events }) =>
      log === 'files' && events.some(isLostUpstream) && commitsOf(event).length > 1,
  ),

  // Item 6
  'a busy consumer is told late': forEvents(
    ['told of its loss too late'],
    (event, { consumer }) => isLostUpstream(event) && consumer.window < AMPLE,
  ),
  'two losses share an offset': forEvents(UNTOLD, (event, { log, events }) => {
    const previous = events[events.indexOf(event) - 1];
    const isSecond = isLostUpstream(event) && previous !== undefined && isLostUpstream(previous);
    return log === 'PostgreSQL' && isSecond;
  }),
  'a loss is reported again': forGaps(
    (gap, { log, events }) =>
      log !== 'JetStream' && events.some((event) => isLostUpstream(event) && event.at < gap.at),
  ),

  // Item 7
  'a torn tail is no loss': forEvents(UNTOLD, (event, history) =>
    history.undos.some(
      (undo) =>
        undo.cause === 'torn tail' &&
        event.at < undo.at &&
        (undo.events.includes(event) || (isLostUpstream(event) && event.at > undo.partedAt)) &&
        !isShownByCursor(history, undo),
    ),
  ),
  'a cursor skips an Event without an anchor': (violation) =>
    'event' in violation &&
    violation.event.position === undefined &&
    commitsOf(violation.event).some(({ admission }) => admission !== 'admitted'),
  'a cursor skips a late Event in memory': forEvents(
    [...UNTOLD, ...REPEATED],
    ({ attempts }, { log }) => log === 'memory' && attempts[0]?.admission === 'late',
  ),
  'a restarted client adds a gap of its own': (violation, { steps }) =>
    violation.rule === 'more gaps than losses' &&
    steps.some((step) => step.do === 'restartConsumer'),
  'the client waits for a last Event that never comes': (violation, history) =>
    ('gap' in violation ||
      ('event' in violation &&
        violation.event.position === undefined &&
        [UNDELIVERED, 'told of its loss too late'].includes(violation.rule))) &&
    history.events.some(({ position }) => position === undefined) &&
    history.events.some((event) => wasEverGone(history, event)),
};
