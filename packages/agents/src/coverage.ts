/** A kind of information that aepkit can have of an agent. `answers`: you can answer its permission prompts in aepkit. */
export type Subject = 'turns' | 'calls' | 'outcomes' | 'helpers' | 'tokens' | 'permissions' | 'answers' | 'past';

/** Limits of what aepkit sees of an agent. Its package exports one as `coverage`. Subjects that it does not name are seen in full. */
export interface Coverage {
  /** Version of the agent that the recordings are from. */
  readonly recordedVersion: string;
  /** Subjects that are seen with a limit, each with sentences for people. */
  readonly partly: Readonly<Partial<Record<Subject, string>>>;
  /** Subjects that are not seen, each with sentences for people. */
  readonly missing: Readonly<Partial<Record<Subject, string>>>;
}

/** Returns what aepkit cannot see of an agent, as sentences for people. */
export function limitsOf({ missing, partly }: Coverage): string[] {
  return [...new Set([...Object.values(missing), ...Object.values(partly)])];
}
