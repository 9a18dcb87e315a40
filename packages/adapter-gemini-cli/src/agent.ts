/** The agent's name on every Event, and the vendor token of its own types. */
export const AGENT = 'gemini-cli';

/** Limits of what aepkit sees of Gemini CLI. Read by `@aepkit/agents`. */
export const coverage = {
  recordedVersion: '0.61.0',
  partly: {
    permissions: 'Gemini CLI does not report that you deny a call. The session asks you until its next prompt.',
  },
  missing: {
    answers: 'Answer permission prompts in the terminal. No hook of Gemini CLI can do that.',
    helpers: 'Calls of helpers are not marked as theirs. Their tokens count.',
  },
} as const;
