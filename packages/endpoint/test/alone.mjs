// Runs in a project that has only this package installed: see tools/packaging/README.md.
export const expected = ['{"text":"hello"}', 'nothing'];

export async function run({ logged }) {
  const { readOwnerToken } = await import('@aepkit/endpoint/owner-token');
  return [logged[0][0], (await readOwnerToken('./owner-token')) ?? 'nothing'];
}
