// The label of the "Always allow" option contains the whole rule, so any consumer that shows the
// option also shows what it allows.
import { elementsOf, own, ownString } from '@aepkit/utils';

/** The id of the option that allows a call and has the agent save a rule for similar ones. */
export const ALWAYS_ALLOW = 'always-allow';

/** The calls that an agent would no longer ask about. */
export interface Rule {
  /** In the agent's own notation, such as `Bash(npm run *)`. Each is one line. */
  readonly patterns: readonly string[];
  /** Where and how long it applies, such as `in this project, from now on`. One line. */
  readonly scope: string;
}

/** The rule offered with a plan. Show it as "Approve and accept edits". */
export const ACCEPT_EDITS: Rule = {
  patterns: ['Edit files without asking'],
  scope: 'until this session ends',
};

const LABEL = /^Always allow, (.+):\n([^]+)$/;

/** Returns whether an option lets a call run. */
export function isAllowing(option: unknown): boolean {
  return option === 'allow' || option === ALWAYS_ALLOW;
}

/** Returns the label for the {@link ALWAYS_ALLOW} option. */
export function formatRule({ patterns, scope }: Rule): string {
  return [`Always allow, ${scope}:`, ...patterns].join('\n');
}

/** Returns the rule that a request offers, or undefined if it has none or its text is missing. */
export function findRule(payload: unknown): Rule | undefined {
  const option = elementsOf(own(payload, 'options')).find(
    (each) => own(each, 'id') === ALWAYS_ALLOW,
  );
  const [, scope, lines] = LABEL.exec(ownString(option, 'label') ?? '') ?? [];
  return scope === undefined || lines === undefined
    ? undefined
    : { patterns: lines.split('\n'), scope };
}
