// Runs in a project that has only this package installed: see tools/packaging/README.md.

const line = (seq) =>
  `{"aep":"0.1","id":"e${seq}","type":"tool.requested","time":"2026-01-01T00:00:00Z","source":"aep://h/agent/a","agent":"a","session":"s","seq":${seq}}`;

const row = (seq) => ({ session: 's', epoch: 0, seq, json: line(seq) });

export const expected = {
  printed: [['tool.requested'], ['tool.requested']],
  resumed: [line(1), line(2)],
};

export async function run({ programs: [{ GET, table }, { print }], logged }) {
  const url = 'http://127.0.0.1/stream';
  table.push(row(0), row(1), { ...row(5), session: 'theirs' });
  // The two programs need no server between them.
  globalThis.fetch = (...request) => GET(new Request(...request));
  await print(url);

  const headers = { authorization: 'Bearer secret', 'last-event-id': 's:0:0' };
  const { body } = await fetch(url, { headers });
  table.push(row(2));
  let text = '';
  for await (const chunk of body) {
    text += new TextDecoder().decode(chunk);
    if (text.includes('id: s:0:2')) break;
  }
  return { printed: logged, resumed: text.match(/(?<=^data: ).*/gm) };
}
