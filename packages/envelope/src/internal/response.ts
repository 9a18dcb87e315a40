// For HTTP clients: reads responses within a size limit, and computes the delay before a retry.

/** Returns the body of a response as text, or undefined if it is longer than this many bytes. */
export async function responseText(response: Response, maxBytes: number): Promise<string | undefined> {
  if (response.body === null) return '';
  const reader = (response.body as ReadableStream<Uint8Array>).getReader();
  const decoder = new TextDecoder();
  let text = '';
  let size = 0;
  for (let read = await reader.read(); !read.done; read = await reader.read()) {
    size += read.value.length;
    if (size > maxBytes) {
      await reader.cancel();
      return undefined;
    }
    text += decoder.decode(read.value, { stream: true });
  }
  return text + decoder.decode();
}

/** Returns the JSON object in the body of an error response. Without one that can be read, returns an empty object. */
export async function responseObject(response: Response): Promise<Readonly<Record<string, unknown>>> {
  try {
    const value: unknown = JSON.parse((await responseText(response, 65_536)) ?? '');
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
  } catch {
    return {};
  }
}

/** Limits of {@link backoffMs}. */
export interface Backoff {
  readonly minMs: number;
  readonly maxMs: number;
}

/**
 * Returns the delay before a retry, in milliseconds: a random time in the upper half of a span that doubles with each failure. So clients
 * that failed together do not retry together.
 *
 * @param failures failures in a row before this one, from 0
 */
export function backoffMs(failures: number, { minMs, maxMs }: Backoff): number {
  const span = Math.min(maxMs, minMs * 2 ** Math.min(failures, 52));
  return Math.round((span / 2) * (1 + Math.random()));
}

const HTTP_DATE = /^(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)[a-z]{0,6}, .{1,40} GMT$/;

/** Returns the delay that a `Retry-After` header asks for, in milliseconds, or undefined if it is neither seconds nor a date. */
export function parseRetryAfter(header: string | null): number | undefined {
  const value = header?.trim() ?? '';
  if (/^\d{1,12}$/.test(value)) return Number(value) * 1_000;
  // `Date.parse` alone accepts much more than the header allows.
  const date = HTTP_DATE.test(value) ? Date.parse(value) : Number.NaN;
  return Number.isNaN(date) ? undefined : Math.max(0, date - Date.now());
}
