import type { Finding } from '@aepkit/plugin';

/** Returns a finding that needs no action. */
export const ok = (text: string): Finding => ({ level: 'ok', text });

/** Returns a finding that does not change the exit code. */
export const warning = (text: string, remedy: string): Finding => ({
  level: 'warning',
  text,
  remedy,
});

/** Returns a finding that makes the exit code 1. */
export const problem = (text: string, remedy: string): Finding => ({
  level: 'problem',
  text,
  remedy,
});
