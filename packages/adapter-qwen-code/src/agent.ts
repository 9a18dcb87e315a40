/** The agent's name on every Event, and the vendor token of its own types. */
export const AGENT = 'qwen-code';

/** Limits of what aepkit sees of Qwen Code. Read by `@aepkit/agents`. */
export const coverage = {
  recordedVersion: '0.24.4',
  partly: {
    turns: 'With -p, Qwen Code reports neither an error of the model nor the end of the session.',
    answers: 'To answer permission prompts in aepkit, install the hooks with --hold. Answer other questions in the terminal.',
    past: 'Imported turns have the tokens of helpers, but not their calls.',
  },
  missing: {},
} as const;
