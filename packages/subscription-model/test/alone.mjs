// Runs where the package is installed alone: see tools/packaging/README.md.
export const expected = [['memory.fact.added', 'replayable', 'stream_ID:2']];

export function run({ programs: [{ producer }], logged }) {
  producer.publish({ type: 'task.progress', payload: 1 });
  producer.publish({ type: 'memory.fact.added', payload: 2 });
  producer.close();
  for (const line of logged) line[2] = line[2].replace(/_.*:/, '_ID:');
  return logged;
}
