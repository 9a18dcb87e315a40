// "Always allow" is an option of a permission prompt. Its label has the whole rule, so every
// consumer that can show the option also shows what it allows.
import { elementsOf, own, ownString } from '@aepkit/utils';

/** Id of the option that allows a call, and lets the agent keep a rule for such calls. */
export const ALWAYS_ALLOW = 'always-allow';

/** The calls that an agent would no longer ask about. */
export interface Rule {
  /** In the agent's own notation, such as `Bash(npm run *)`. Each is one line. */
  readonly patterns: readonly string[];
  /** Where and how long it applies, such as `in this project, from now on`. One line. */
  readonly scope: string;
}

/** The rule of a plan. Show it as "Approve and accept edits". */
export const ACCEPT_EDITS: Rule = {
  patterns: ['Edit files without asking'],
  scope: 'until this session ends',
};

const LABEL = /^Always allow, (.+):\n([^]+)$/;

/** Returns whether an option lets a call run. */
export function isAllowing(option: unknown): boolean {
  return option === 'allow' || option === ALWAYS_ALLOW;
}

/** Returns the label of the option {@link ALWAYS_ALLOW}. */
export function formatRule({ patterns, scope }: Rule): string {
  return [`Always allow, ${scope}:`, ...patterns].join('\n');
}

/** Returns the rule that a request offers. Undefined if it has none, or if its text is missing. */
export function findRule(payload: unknown): Rule | undefined {
  const option = elementsOf(own(payload, 'options')).find(
    (each) => own(each, 'id') === ALWAYS_ALLOW,
  );
  const [, scope, lines] = LABEL.exec(ownString(option, 'label') ?? '') ?? [];
  return scope === undefined || lines === undefined
    ? undefined
    : { patterns: lines.split('\n'), scope };
}
