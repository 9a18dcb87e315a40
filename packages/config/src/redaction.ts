// Endpoints and hook commands must interpret these settings identically. They live here because a
// hook command can't afford to load a plugin.
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';

/** The settings that describe a user's own secrets. `redactPlugin` declares them. */
export interface RedactionValues {
  /** Names of environment variables whose values are secrets. */
  readonly 'redact-env': readonly string[];
  /** File with one secret on each line. */
  readonly 'redact-file': string | undefined;
  /** Prefixes of custom token formats. */
  readonly 'redact-prefix': readonly string[];
  /** Home folders to redact besides the current user's. */
  readonly 'redact-home': readonly string[];
  /** Whether personal data is removed. */
  readonly 'redact-pii': boolean;
}

/**
 * Returns the options for `createRedactor` in `@aepkit/redaction`. Several sets of values add up.
 *
 * @throws the file system's error if `redact-file` can't be read
 */
export function redactorOptions(...valueSets: readonly RedactionValues[]): {
  secretValues: string[];
  homes: string[];
  pii: boolean;
  tokenPrefixes: string[];
} {
  return {
    secretValues: valueSets.flatMap(readSecrets),
    homes: [homedir(), ...valueSets.flatMap((values) => values['redact-home'])],
    pii: valueSets.some((values) => values['redact-pii']),
    tokenPrefixes: valueSets.flatMap((values) => values['redact-prefix']),
  };
}

function readSecrets({ 'redact-env': variables, 'redact-file': file }: RedactionValues): string[] {
  const fileSecrets = file === undefined ? [] : readFileSync(file, 'utf8').split(/\r?\n/);
  return [...variables.map((name) => process.env[name] ?? ''), ...fileSecrets].filter(
    (value) => value !== '',
  );
}
