import type { RememberingRedactor, SecretMemory, SessionSecrets } from '@aepkit/redaction';
import type { Redactor } from '@aepkit/taxonomy';

/** A redaction pipeline. That of `@aepkit/redaction` can remember the secrets of a session. */
export interface SessionRedactor extends Redactor, Partial<Pick<RememberingRedactor, 'learn'>> {
  remembering?(memory?: SecretMemory): SessionRedactor;
}

/** Returns the name of a session in {@link SessionSecrets}: for the owner, its id. */
export function secretsKey(session: string, stranger?: string): string {
  return stranger === undefined ? session : `${stranger}\n${session}`;
}

/** Returns options whose redactor knows the secrets that were found in a session. */
export function forSession<Options extends { readonly redactor: SessionRedactor }>(
  options: Options,
  secrets: SessionSecrets,
  key: string,
): Options {
  const { redactor } = options;
  return { ...options, redactor: redactor.remembering?.(secrets.of(key)) ?? redactor };
}
