import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { aepIn } from '../support.js';

it.each(['relay', 'monitor'])(
  'aep %s takes patterns with commas, one on each line or in a flag of its own',
  async (program) => {
    const home = await tempDir();
    onTestFinished(home.remove);
    const patterns = ['EMP-\\d{3,6}\n(?<=badge )\\d+', 'desk \\d+, floor \\d+'];
    const endpoint = aepIn(home.path).start([
      ...[program, '--port', '0', '--local-read', 'full', '--redact-at', 'ingest'],
      ...patterns.flatMap((pattern) => ['--redact-pattern', pattern]),
    ]);
    onTestFinished(async () => {
      await endpoint.stop();
    });
    const [, url] = await endpoint.output(/ready at (http:[^,\s]+)/);

    const data = { message: 'EMP-2048 has badge 5521 and desk 4, floor 2, not desk 5' };
    const { json: body } = buildWire({ type: 'progress.status', capture: 'full', data });
    const headers = { 'content-type': 'application/json', 'aep-version': '0.1' };
    const posted = await fetch(`${url}/events`, { method: 'POST', headers, body });
    expect(posted.ok, await posted.text()).toBe(true);
    const stored = await fetch(`${url}/stream?from=all&live=0`);
    expect(await stored.text()).toContain(
      '§ has badge § and §, not desk 5'.replaceAll('§', '[REDACTED:secret]'),
    );
  },
);
