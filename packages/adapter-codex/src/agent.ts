/** The agent's name on every Event, and the vendor token of its own types. */
export const AGENT = 'codex';

/** Limits of what aepkit sees of Codex. Read by `@aepkit/agents`. */
export const coverage = {
  recordedVersion: '0.171.0',
  partly: {
    outcomes: 'A command that has failed is marked only when its turn ends.',
    answers: 'To answer permission prompts in aepkit, install the hooks with --hold.',
  },
  missing: {},
} as const;
