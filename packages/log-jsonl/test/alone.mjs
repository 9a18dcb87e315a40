// Runs where only this package is installed; see tools/packaging/README.md.
process.env.AEP_TOKEN = 'a-token-for-this-test-only';

export const expected = true;

export async function run({ programs: [{ aep, events }] }) {
  await aep.close();
  await events.close();
  return events.durable;
}
