// Runs where the package is installed alone: see tools/packaging/README.md.
import { buildActivity } from '@aepkit/model/activity';

const source = 'aep://h/agent/a';
const failure = {
  aep: '0.1',
  id: 'e1',
  type: 'tool.failed',
  time: '2026-01-01T00:00:00Z',
  source,
  agent: 'a',
  session: 's',
  seq: 0,
  data: { tool: { name: 'Bash' }, error: { type: 'exit' } },
};

export const expected = 1;

export const run = () => buildActivity(source, 's', [failure]).calls;
