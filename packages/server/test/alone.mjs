// Runs where only this package is installed; see tools/packaging/README.md.
process.env.PORT = '0';
process.env.AEP_TOKEN = 'a-token-for-this-test-only';

export const expected = { events: '/events', stream: '/stream', socket: '/socket' };

export async function run({ programs: [{ aep, url }] }) {
  const { endpoints } = await (await fetch(`${url}/events`)).json();
  await aep.close();
  return endpoints;
}
