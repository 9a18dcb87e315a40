import { writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import { captureOptions, type CaptureSettings } from '../../src/hook-client/protocol.js';

const PLAIN: CaptureSettings = {
  capture: 'default',
  'capture-category': [],
  'redact-env': [],
  'redact-file': undefined,
  'redact-prefix': [],
  'redact-pattern': [],
  'redact-home': [],
  'redact-pii': true,
};

describe('settings of capture', () => {
  it('the default levels apply if there are no capture settings [B-185]', () => {
    expect(captureOptions(PLAIN)).toMatchObject({
      ceiling: 'metadata',
      ceilings: { attention: 'redacted', session: 'redacted' },
    });
  });

  it('captureOptions uses the lower level of two settings in each category, and removes the secrets of both', () => {
    vi.stubEnv('FIRST', 'first-value');
    vi.stubEnv('SECOND', 'second-value');
    const agent = {
      ...PLAIN,
      capture: 'redacted',
      'capture-category': ['run=none'],
      'redact-env': ['FIRST'],
    };
    const monitor = {
      ...PLAIN,
      capture: 'metadata',
      'capture-category': ['tool=full'],
      'redact-env': ['SECOND'],
      'redact-pii': false,
    };
    const { redactor, home, ...levels } = captureOptions(agent, monitor);
    expect(home).toBe(process.env.HOME);
    expect(levels).toEqual({ ceiling: 'metadata', ceilings: { run: 'none', tool: 'redacted' } });
    expect(redactor?.text('first-value second-value ada@example.org')).not.toMatch(/value|ada/);
  });

  it('capture settings set the level of all Events and of categories [B-187]', () => {
    expect(
      captureOptions({
        ...PLAIN,
        capture: 'redacted',
        'capture-category': ['tool=none', 'x-y=full'],
      }),
    ).toMatchObject({ ceiling: 'redacted', ceilings: { tool: 'none', 'x-y': 'full' } });
  });

  it('capture settings remove the values of variables and of a file, and your own tokens [B-199]', async () => {
    await using dir = await tempDir();
    const file = `${dir.path}/secrets`;
    await writeFile(file, 'from the file\r\n\nanother one\n');
    vi.stubEnv('DB', 'the value').stubEnv('OTHER', 'plain text');
    const { redactor } = captureOptions({
      ...PLAIN,
      'redact-env': ['DB', 'MISSING'],
      'redact-file': file,
      'redact-prefix': ['acme_'],
    });
    vi.unstubAllEnvs();
    expect(
      redactor?.text(
        'the value, from the file, another one, acme_0123456789abcdef0123, plain text',
      ),
    ).toBe(
      '[REDACTED:secret], [REDACTED:secret], [REDACTED:secret], [REDACTED:secret], plain text',
    );
  });

  it('capture settings control the redaction of personal data and home folders [B-200, B-201, B-202]', () => {
    const { redactor } = captureOptions({
      ...PLAIN,
      'redact-home': ['/srv/me'],
      'redact-pii': false,
    });
    expect(redactor?.text('/srv/me/x ada@example.org')).toBe('~/x ada@example.org');
    expect(captureOptions(PLAIN).redactor?.text('ada@example.org')).toBe('[REDACTED:pii]');
  });

  it.each<Partial<CaptureSettings>>([
    { capture: 'all' },
    { 'capture-category': ['tool'] },
    { 'capture-category': ['tool=all'] },
    { 'capture-category': ['=none'] },
    { 'redact-file': '/nowhere/at/all' },
    { 'redact-prefix': ['x'] },
    { 'redact-pattern': ['('] },
    { 'redact-home': ['/x'.repeat(10_000)] },
  ])('invalid capture settings are rejected: %#', (settings) => {
    expect(() => captureOptions({ ...PLAIN, ...settings })).toThrow(/must|category=level|ENOENT/);
  });
});
