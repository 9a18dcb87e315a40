// Messages from every package recommend commands as "run: aep …". These are rewritten for the
// caller, so that following them never ends in "command not found" or a refusal.

/** "Ask its owner to run" is already addressed to somebody else. */
const RECOMMENDATION = /(?<!\bto )\b([Rr])un(?=(?:: | `)aep (.+?)(?:[.,] |[`)]|\.?$))/g;
const COMMAND = /(?<=: |\b[Rr]un `?)(?<!may run )aep(?= [a-z])/g;

/** Who reads a message. */
export interface Caller {
  /** What they type for `aep`, such as `npx @aepkit/cli`. */
  readonly commandName: string;
  /** Returns whether they may run `aep` with these words. */
  readonly mayRun: (words: string) => boolean;
}

/** Rewrites the commands in a message for this caller, or tells an agent to ask its user. */
export function adaptAdvice(text: string, { commandName, mayRun }: Caller): string {
  return text
    .replace(RECOMMENDATION, (verb, initial: string, words: string) => {
      if (mayRun(words)) return verb;
      return initial === 'R' ? 'Ask your user to run' : 'ask your user to run';
    })
    .replace(COMMAND, () => commandName);
}
