// Runs in a project that has only this package installed: see tools/packaging/README.md.
const line = (seq) =>
  `{"aep":"0.1","id":"e${seq}","type":"tool.requested","time":"2026-01-01T00:00:00Z","source":"aep://h/agent/a","agent":"a","session":"s1","seq":${seq}}`;

export const expected = [
  '{"type":"exhausted","earliest":{"session":"s1","epoch":0,"seq":8}}',
  line(8),
  line(9),
];

export async function run({ programs: [{ publish, feed }] }) {
  const controller = new AbortController();
  const sent = [];
  const send = (text) => {
    sent.push(text);
    if (text === line(9)) controller.abort();
  };
  publish(line(8));
  const done = feed(['s1'], [{ session: 's1', epoch: 0, seq: 3 }], send, controller.signal);
  publish(line(7).replace('s1', 's2'));
  publish(line(9));
  await done;
  return sent;
}
