import { ignoreErrors } from './values.js';

/** What we use of Node's `process`. Other runtimes lack it, or imitate only parts of it. */
interface NodeProcess {
  readonly execArgv: readonly string[];
  readonly env: { readonly NODE_OPTIONS?: string };
  readonly versions: { readonly bun?: string };
  constrainedMemory(): number | undefined;
  getBuiltinModule(name: 'node:v8'): { getHeapStatistics(): { heap_size_limit: number } };
}

const MIB = 1024 ** 2;
/** The heap that our defaults are sized for, which Node picks for 2 GB of memory. */
const FULL_HEAP_BYTES = 1024 * MIB;
const OLD_SPACE_FLAG = /--max[-_]old[-_]space[-_]size=([1-9]\d*)/g;

/** Returns a size in bytes from Node, or `Infinity` if the runtime can't tell. */
function askNode(read: (process: NodeProcess) => number | undefined): number {
  const { process } = globalThis as unknown as { readonly process?: NodeProcess };
  const bytes = ignoreErrors(() => process && read(process)) ?? 0;
  return bytes > 0 ? bytes : Infinity;
}

/** Returns how many bytes this thread's heap can hold, or `Infinity` if the runtime can't tell. */
export function heapLimit(): number {
  return askNode((process) => {
    // Bun has no such limit, and makes one up from its current memory use.
    if (process.versions.bun !== undefined) return undefined;
    const total = process.getBuiltinModule('node:v8').getHeapStatistics().heap_size_limit;
    // The total includes up to 192 MiB for new objects, which the flag doesn't shrink.
    const flags = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ');
    const oldSpaceMb = [...flags.matchAll(OLD_SPACE_FLAG)].at(-1)?.[1] ?? Infinity;
    return Math.min(total, Number(oldSpaceMb) * MIB);
  });
}

/**
 * Fits a default budget to the machine. It's unchanged with a heap of 1 GiB or more, and in
 * runtimes that can't tell, such as browsers. With a smaller heap, it shrinks in proportion. The
 * heap counts as no more than half of a container's memory, which is what Node gives it by default.
 *
 * @param minBytes how far it may shrink, such as the size of one message
 * @example
 * ```ts
 * fitToHeap(256 * 1024 ** 2); // 64 MiB in a container of 512 MB
 * ```
 */
export function fitToHeap(bytes: number, minBytes: number = MIB): number {
  const heapBytes = Math.min(heapLimit(), askNode((process) => process.constrainedMemory()) / 2);
  return Math.min(bytes, Math.max(minBytes, Math.floor(bytes * (heapBytes / FULL_HEAP_BYTES))));
}

/**
 * Returns the default size of a server's largest budgets, which are its buffered Events and the
 * bodies in flight: 256 MiB each, or a quarter of a smaller heap. See {@link fitToHeap}.
 */
export function defaultBufferBytes(minBytes?: number): number {
  return fitToHeap(256 * MIB, minBytes);
}
