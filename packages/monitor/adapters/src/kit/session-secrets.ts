import type { RememberingRedactor, SecretMemory } from '@aepkit/redaction';
import type { Redactor } from '@aepkit/taxonomy';

/** A redactor that may be able to remember a session's secrets, as `@aepkit/redaction` can. */
export interface SessionRedactor extends Redactor, Partial<Pick<RememberingRedactor, 'learn'>> {
  remembering?(memory?: SecretMemory): SessionRedactor;
}

/** Returns options whose redactor knows the secrets that were found in a session. */
export function forSession<Options extends { readonly redactor: SessionRedactor }>(
  options: Options,
  memory: SecretMemory,
): Options {
  const { redactor } = options;
  return { ...options, redactor: redactor.remembering?.(memory) ?? redactor };
}
