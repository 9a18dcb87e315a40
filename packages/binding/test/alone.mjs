// Runs in a project that has only this package installed: see tools/packaging/README.md.
import { createServer } from '@aepkit/server';

const line = (seq) =>
  `{"aep":"0.1","id":"e${seq}","type":"tool.requested","time":"2026-01-01T00:00:00Z","source":"aep://h/agent/a","agent":"a","session":"s","seq":${seq}}`;

export const expected = ['accepted 1', '401 unauthorized'];

export async function run({ programs: [{ receive }] }) {
  const token = 'a-token-for-this-test';
  const aep = createServer({ token });
  const body = new TextEncoder().encode(line(0));
  const replies = [
    await receive(aep.backend, token, body),
    await receive(aep.backend, `not-${token}`, body),
  ];
  await aep.close();
  return replies.map((reply) => reply.split(':')[0]);
}
