/** All values of {@link BlockType}. */
export const BLOCK_TYPES = [
  'command',
  'edit',
  'patch',
  'write',
  'create',
  'replace',
  'delete',
  'plan',
  'argument',
  'description',
] as const;

/**
 * Kind of a {@link Block}. It says what `name` and `text` are.
 *
 * | Type                          | `name`                      | `text`                          |
 * | ----------------------------- | --------------------------- | ------------------------------- |
 * | `command`                     | empty                       | a shell command                 |
 * | `edit`                        | path                        | replaces `before`               |
 * | `patch`                       | path                        | lines after `+`, `-`, ` `, `@@` |
 * | `create`, `replace`, `write`  | path                        | the whole new content           |
 * | `delete`                      | path                        | empty                           |
 * | `plan`                        | empty                       | Markdown                        |
 * | `argument`                    | name of the argument        | a string as it is, or else JSON |
 * | `description`                 | `{field}`, `{field}/{choice}` | explains that part of a form  |
 *
 * With `write`, it is unknown whether the file exists.
 */
export type BlockType = (typeof BLOCK_TYPES)[number];

/** A part of the input of a tool call. */
export interface Block {
  readonly type: BlockType;
  readonly name: string;
  readonly text: string;
  /** For `edit`: the text that is replaced. */
  readonly before?: string | undefined;
  /** For `edit`: the line of the file at which `before` starts, from 1. Default: unknown. */
  readonly line?: number | undefined;
}

/** All values of {@link Obstacle}. */
export const OBSTACLES = ['hidden-code', 'too-large', 'not-reported'] as const;

/**
 * Why a preview is not enough to allow its call.
 * - `hidden-code`: a removed secret could be code.
 * - `too-large`: the input exceeds the limits. The preview has no blocks.
 * - `not-reported`: the agent did not report the input.
 */
export type Obstacle = (typeof OBSTACLES)[number];

/** The whole input of a call that waits for a decision. It is never stored. */
export interface Preview {
  readonly blocks: readonly Block[];
  /**
   * One character for each removed secret, which stands in its place in the blocks. The input has
   * none of these characters, so an agent cannot imitate a removed part.
   */
  readonly secrets: string;
  /** Undefined if the blocks show everything that can act. */
  readonly obstacle?: Obstacle | undefined;
}

const OBSTACLE_TEXTS: Readonly<Record<Obstacle, string>> = {
  'hidden-code': 'The hidden part can run a command.',
  'too-large': 'This call is too large to show.',
  'not-reported': 'The agent did not report what this call does.',
};

/** Returns an obstacle as a sentence for people. */
export function describeObstacle(obstacle: Obstacle): string {
  return OBSTACLE_TEXTS[obstacle];
}

/** Explains removed secrets in a preview that has no obstacle. */
export const PLAIN_SECRET_NOTE = 'The hidden part looks like a plain value, not code.';

/** Warns of a request for which `leavesSandbox` is true. */
export const SANDBOX_WARNING = 'This can run outside the sandbox, with all your rights.';
