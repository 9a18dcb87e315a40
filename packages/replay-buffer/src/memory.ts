// Memory overheads on top of the JSON text, rounded up from `bench/memory.bench.mjs`. Names count
// two bytes per character, which is the worst case.

/** Per stored Event. */
export const EVENT_OVERHEAD_BYTES = 260;
/** Per stored `(source, session)`. */
export const SESSION_OVERHEAD_BYTES = 1100;
/** Per source with a stored Event. */
export const SOURCE_OVERHEAD_BYTES = 300;
/** Per `(source, session)` that is remembered as evicted. */
export const EVICTED_OVERHEAD_BYTES = 400;
/** Added for an Event without a position, such as a command, which keeps its own names. */
export const FOREIGN_OVERHEAD_BYTES = 250;

const BYTES_PER_CHAR = 2;

/** Returns the memory that an id, a source or a session name takes. */
export function nameBytes(name: string): number {
  return BYTES_PER_CHAR * name.length;
}
