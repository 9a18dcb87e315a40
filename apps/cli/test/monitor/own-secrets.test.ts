import '@aepkit/testkit/home-guard';

import { createSecret, tokenLine } from '@aepkit/access/internal';
import { variableName } from '@aepkit/config/internal';
import { collectSettings } from '@aepkit/endpoint/internal';
import { MONITOR } from '@aepkit/monitor-plugins/monitor';
import { createRedactor } from '@aepkit/redaction';
import { expect, it } from 'vitest';

const { text } = createRedactor();

it('redaction removes the keys that a monitor creates, wherever they appear', () => {
  // Sign-in codes are the shortest.
  for (const secret of [createSecret(), createSecret(16)]) {
    expect(text(`try ${secret} now`)).toBe('try [REDACTED:secret] now');
  }
});

it('redaction removes the hash in a token file, with which a hook command proves its token', () => {
  const token = `sha256:${'4f9a'.repeat(16)}`;
  const line = tokenLine({ name: 'laptop', scopes: ['emit', 'observe'], token });
  expect(text(line)).not.toContain(token.slice(-16));
});

it('redaction removes the value of every secret setting, in the file and in the environment', () => {
  const secrets = Object.entries(collectSettings(MONITOR)).filter(([, { secret }]) => secret);
  expect(secrets).not.toEqual([]);
  const value = 'https://push.example/swordfish';
  for (const [name] of secrets) {
    expect(text(`${name} = "${value}"`), name).not.toContain('swordfish');
    expect(text(`${variableName(name)}=${value} aep monitor`), name).not.toContain('swordfish');
  }
});
