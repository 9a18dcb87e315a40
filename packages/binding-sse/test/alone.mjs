// Runs in a project that has only this package installed: see tools/packaging/README.md.

const line = (seq) =>
  `{"aep":"0.1","id":"e${seq}","type":"tool.requested","time":"2026-01-01T00:00:00Z","source":"aep://h/agent/a","agent":"a","session":"s","seq":${seq}}`;

export const expected = { printed: [['tool.requested'], ['tool.requested']], resumed: [line(1)] };

export async function run({ programs: [{ GET, table }, { print }], logged }) {
  const url = 'http://127.0.0.1/stream';
  table.push(...[0, 1].map((seq) => ({ session: 's', seq, json: line(seq) })));
  // The two programs need no server between them.
  globalThis.fetch = (...request) => GET(new Request(...request));
  await print(url);

  const headers = { authorization: 'Bearer secret', 'last-event-id': 's:0:0' };
  const text = await (await fetch(url, { headers })).text();
  return { printed: logged, resumed: text.match(/(?<=^data: ).*/gm) };
}
