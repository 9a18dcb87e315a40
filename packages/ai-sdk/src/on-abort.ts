/** Calls `listener` when the signal aborts, or now if it has. Returns a way to stop listening. */
export function onAbort(
  signal: AbortSignal | undefined,
  listener: (reason: unknown) => void,
): () => void {
  const notify = (): void => listener(signal?.reason);
  if (signal?.aborted === true) notify();
  else signal?.addEventListener('abort', notify);
  return () => signal?.removeEventListener('abort', notify);
}
