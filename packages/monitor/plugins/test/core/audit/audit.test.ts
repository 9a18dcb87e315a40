import { appendFile, writeFile } from 'node:fs/promises';

import { tokenLine } from '@aepkit/access/internal';
import { createToken } from '@aepkit/access/internal/token-store';
import { ROUTES } from '@aepkit/model/api';
import { tempDir } from '@aepkit/testkit';
import { stubHome } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { describeCall } from '../../../src/core/audit/describe.js';
import { checkExposedCredentials } from '../../../src/core/audit/doctor.js';
import { appendAudit, readAudit } from '../../../src/core/audit/log.js';

it('a flood of rejections does not push a change out of the log, and a cut line is skipped', async () => {
  await using dir = await tempDir();
  await appendAudit(dir.path, { outcome: 'done', by: 'kim', text: 'change' });
  await appendFile(dir.file('audit.jsonl'), '{"at":1,"by\n');
  const rejection = `${JSON.stringify({ at: 1, by: 'agent', text: 'old' })}\n`;
  for (const text of ['first', 'second']) {
    await appendFile(dir.file('audit-rejected.jsonl'), rejection.repeat(40_000));
    await appendAudit(dir.path, { outcome: 'rejected', by: 'agent', text });
  }

  const texts = (await readAudit(dir.path)).map(({ text }) => text);
  expect(texts).toHaveLength(101);
  expect([...new Set(texts)]).toEqual(['second', 'change', 'old']);
});

it("one guest's flood pushes out neither the owner's changes nor those of another guest", async () => {
  await using dir = await tempDir();
  await appendAudit(dir.path, { outcome: 'done', by: 'owner', text: 'change' });
  await appendAudit(dir.path, { outcome: 'done', by: 'phone', text: 'reply', isGuest: true });
  const noise = { outcome: 'done', by: 'noisy', text: 'code', isGuest: true } as const;
  const flood = `${JSON.stringify({ at: Date.now(), ...noise })}\n`.repeat(20_000);
  for (let round = 0; round < 3; round += 1) {
    await appendFile(dir.file('audit-guests.jsonl'), flood);
    await appendAudit(dir.path, noise);
  }
  const texts = (await readAudit(dir.path)).map(({ text }) => text);
  expect(new Set(texts)).toEqual(new Set(['change', 'reply', 'code']));
});

it('keeps the entry that follows a line without an end', async () => {
  await using dir = await tempDir();
  await writeFile(dir.file('audit.jsonl'), '{"at":1,"by');
  await appendAudit(dir.path, { outcome: 'done', by: 'kim', text: '{"at":2}' });
  expect(await readAudit(dir.path)).toMatchObject([{ by: 'kim', text: '{"at":2}' }]);
});

it('doctor warns of tokens with the scope control that an agent can read, and of no others', async () => {
  await using dir = await tempDir();
  stubHome(dir.path);
  const [control, emit] = [createToken(), createToken()];
  const lines = [
    tokenLine({ name: 'hashed', token: control, scopes: ['control'] }),
    `sender emit ${emit}`,
    `plain all ${createToken()}`,
  ];
  await writeFile(dir.file('tokens'), lines.join('\n'));
  const check = async (values: object) => {
    const findings = await Array.fromAsync(checkExposedCredentials({ data: dir.path, ...values }));
    return findings.map(({ text }) => /token \w+|AEP_TOKEN|sandboxes/.exec(text)?.[0]);
  };

  expect(await check({ token: emit })).toEqual(['token plain']);
  expect(await check({ token: control })).toEqual(['token plain', 'AEP_TOKEN']);
  expect(await check({ data: `${dir.path}-elsewhere` })).toEqual(['sandboxes']);
});

it("an entry that isn't UTF-8 is reported as damaged, and costs no other", async () => {
  await using dir = await tempDir();
  await appendAudit(dir.path, { outcome: 'done', by: 'kim', text: 'café' });
  await appendFile(dir.file('audit.jsonl'), '{"at":1,"by":"kim","text":"café"}\n', 'latin1');
  const texts = (await readAudit(dir.path)).map(({ text }) => text);
  expect(texts).toEqual(['café', 'An entry in audit.jsonl is damaged']);
});

it.each([
  [[{ channel: 'ntfy', error: null }], 'Sent a test notification'],
  [[{ channel: 'ntfy', error: '403' }], 'Failed to send a test notification to ntfy'],
  [[], 'Found no channel to test'],
])('a test notification with the results %j is logged as "%s"', (results, text) => {
  const contract = ROUTES['POST /api/notifications/test'];
  expect(describeCall({ contract, input: {}, result: { results } } as never)).toBe(text);
});
