// Runs where the package is installed alone: see tools/packaging/README.md.
export const expected = ['line'];

export async function run({ programs: [{ keep, deliver }] }) {
  const delivered = [];
  await keep('spool', 'line');
  await deliver('spool', async (lines) => void delivered.push(...lines));
  return delivered;
}
