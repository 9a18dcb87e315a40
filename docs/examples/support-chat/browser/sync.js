// Keeps a page's copy of the server's rows up to date.

const RETRY_MS = 2000;

export async function api(method, path, body) {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(path, { method, headers, body: JSON.stringify(body) });
  if (response.ok) return response;
  throw Object.assign(new Error(`${method} ${path} failed`), { code: response.status });
}

/**
 * Calls `load(from)` whenever an Event of this `type` announces that rows have changed, from that
 * turn on. Returns a function that does so on demand.
 */
export function syncRows(client, { type, load, onPending, onOnline, onError }) {
  let staleFrom = Infinity;
  let queue = Promise.resolve();
  let hasEnded = false;

  /** Loads take turns, so that a slow response never overwrites a newer one. */
  function refresh(from = 0) {
    if (staleFrom === Infinity) queue = queue.then(loadStale);
    staleFrom = Math.min(staleFrom, from);
  }

  async function loadStale() {
    const from = staleFrom;
    staleFrom = Infinity;
    if (hasEnded) return;
    await load(from).catch((error) => {
      if ([401, 403, 'user-changed'].includes(error.code)) onError(error);
      else setTimeout(refresh, RETRY_MS, from);
    });
  }

  // Listen before you load, or a change between the two would go unnoticed.
  function onStatus(status) {
    if (status.type === 'open' || status.type === 'gap') refresh();
    if (status.type === 'open' || status.type === 'closed') onOnline(status.type === 'open');
  }

  async function listen() {
    const changes = client.subscribe({ filter: { type }, onPending, onStatus });
    for await (const { subject } of changes) refresh(Number(subject));
  }

  listen()
    .catch(onError)
    .finally(() => {
      hasEnded = true;
    });
  return refresh;
}

/** Returns a function that schedules `draw` for the next frame, however often it's called. */
export function oncePerFrame(draw) {
  let frame;
  return () => {
    cancelAnimationFrame(frame);
    frame = requestAnimationFrame(draw);
  };
}
