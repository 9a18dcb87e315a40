// Runs in a project that has only this package installed: see tools/packaging/README.md.

export const expected = { queued: ['session.started'], stranger: 401 };

export async function run({ programs: [{ POST, queue }, { send }] }) {
  const url = 'http://127.0.0.1/events';
  // The two programs need no server between them.
  globalThis.fetch = (...request) => POST(new Request(...request));
  await send(url);
  const { status } = await fetch(url, { method: 'POST' });
  return { queued: queue.map(({ event }) => event.type), stranger: status };
}
