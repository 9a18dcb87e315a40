// Runs where the package is installed alone: see tools/packaging/README.md.
export const expected = [[[9000, 'environment']], 'invalid-value'];

export async function run({ logged }) {
  const { endpointSettings, resolveSettings } = await import('@aepkit/config');
  try {
    resolveSettings(endpointSettings, { env: { AEP_PORT: 'eighty' } });
  } catch (error) {
    return [logged, error.code];
  }
}
