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
 * With `write`, it is unknown whether the file exists. The monitor gives paths inside the
 * session's worktree relative to it.
 */
export type BlockType = (typeof BLOCK_TYPES)[number];

/** Part of a tool call's input. */
export interface Block {
  readonly type: BlockType;
  readonly name: string;
  readonly text: string;
  /** The text being replaced. Set for `edit`, and for `replace` if it's known. */
  readonly before?: string | undefined;
  /** For `edit`: whether deleting `before` also deletes a line break that follows it. */
  readonly deletesLineBreak?: true | undefined;
  /** For `edit`: where it applies, if the monitor found `before` in the file. */
  readonly excerpts?: readonly Excerpt[] | undefined;
}

/** The lines that an edit changes, with a few around them. `…` marks where a huge line was cut. */
export interface Excerpt {
  /** The first line's number after the edit, counting from 1. */
  readonly line: number;
  readonly before: string;
  readonly after: string;
}

/** All values of {@link Obstacle}. */
export const OBSTACLES = ['too-large', 'not-reported', 'not-located'] as const;

/**
 * Why a preview is not enough to allow its call.
 * - `too-large`: the input exceeds the limits. The preview has no blocks.
 * - `not-reported`: the agent did not report the input.
 * - `not-located`: its paths couldn't be resolved.
 */
export type Obstacle = (typeof OBSTACLES)[number];

/** A path that leads somewhere other than its text suggests. */
export interface Detour {
  /** The path as the call spells it. Empty for the call's working folder. */
  readonly text: string;
  /** Absolute, with all links resolved. For a web address, its origin. */
  readonly path: string;
}

/** The unredacted content of an open request. It's only ever kept in memory. */
export interface Preview {
  /** The call's complete input. */
  readonly blocks: readonly Block[];
  /** Its `prompt`, `options` and `fields` before redaction. Apply them with `withRealText`. */
  readonly request?: Readonly<Record<string, unknown>> | undefined;
  /** The call's working folder, if the agent reports one. Otherwise, it's the session's. */
  readonly folder?: string | undefined;
  /** A client must show all of these before it offers Allow. */
  readonly detours?: readonly Detour[] | undefined;
  /** Undefined if the blocks show everything that the call can do. */
  readonly obstacle?: Obstacle | undefined;
}

const OBSTACLE_TEXTS: Readonly<Record<Obstacle, string>> = {
  'too-large': 'This tool call is too large to show.',
  'not-reported': "The agent didn't report what this tool call does.",
  'not-located': "aepkit couldn't check where this tool call's paths lead.",
};

/** Explains an obstacle in one sentence. */
export function describeObstacle(obstacle: Obstacle): string {
  return OBSTACLE_TEXTS[obstacle];
}

const TITLES: Partial<Record<BlockType, string>> = {
  command: 'Allow this command?',
  edit: 'Allow this edit?',
  patch: 'Allow this edit?',
  write: 'Write this file?',
  create: 'Create this file?',
  replace: 'Replace this file?',
  delete: 'Delete this file?',
  plan: 'Approve this plan?',
};

/** Returns a prompt such as `Allow this edit?`, or undefined if there are only arguments. */
export function describeBlocks(blocks: readonly Block[]): string | undefined {
  const titles = blocks.flatMap(({ type }) => TITLES[type] ?? []);
  return titles.length > 1 ? `Allow these ${titles.length} changes?` : titles[0];
}
