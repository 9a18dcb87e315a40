// Types with which an adapter describes its agent: how to install hooks, and what aepkit cannot
// see.
/**
 * How an agent runs hooks: where its settings are, and what an entry looks like. Its adapter
 * package exports one as `hookSettings`.
 *
 * The usual form is `{ "hooks": { "NAME": [{ "hooks": [{ "type": "command", "command": "…",
 * "timeout": 5 }] }] } }`. A file that ends in `.toml` has a table `[[hooks]]` for each hook, with
 * `event`, `command` and `timeout`.
 */
export interface HookSettings {
  /** Name of the agent for people. */
  readonly title: string;
  /** Settings file in the home folder and in a project, such as `.claude/settings.json`. */
  readonly file: string;
  /** What the agent itself writes about our hooks, which stays after they are removed. */
  readonly remains?: string;
  /** Settings file in a project, if it differs. */
  readonly projectFile?: string;
  /** Whether the agent runs only the hooks of its user, and none of a project. Default false. */
  readonly isUserOnly?: boolean;
  /**
   * The agent's own folder in the home folder. It contains `file`. Default: the folder of `file`.
   */
  readonly folder?: string;
  /**
   * Folders in the home folder, one of which exists if the agent is installed. Default: `folder`.
   */
  readonly foundIn?: readonly string[];
  /**
   * For an agent that loads plugins in place of hook commands: a plugin that does nothing, as
   * JavaScript. `file` is then a module that aepkit writes. That module exports the plugin of the
   * adapter, or the empty plugin if aepkit cannot be loaded.
   */
  readonly emptyPlugin?: string;
  /** Environment variable that names another folder for the settings of the user. */
  readonly folderVariable?: string;
  /**
   * Path of the settings folder inside the folder that `folderVariable` names. Default: that folder
   * itself.
   */
  readonly subfolder?: string;
  /** Unit of timeouts, in milliseconds. Default 1000. */
  readonly timeoutUnitMs?: 1 | 1000;
  /** Hooks that may take less time than others, with their longest timeout in seconds. */
  readonly maxTimeoutsS?: Readonly<Record<string, number>>;
  /**
   * Returns whether a person sits at the agent's terminal, by the environment of a hook. If not,
   * the agent must not wait for an answer. Default: always.
   */
  readonly isAttended?: (env: Readonly<Record<string, string | undefined>>) => boolean;
  /**
   * Returns where the session was started, given the process of a hook. Default: the working folder
   * that the call reports.
   */
  readonly findStartFolder?: (hook: {
    readonly env: Readonly<Record<string, string | undefined>>;
    cwd(): string;
  }) => string | undefined;
  /**
   * Returns whether the agent runs as a script, by the arguments of its process. Then it does not
   * wait in a pause. Only Linux shows the arguments. Default: never.
   */
  readonly isScript?: (args: readonly string[]) => boolean;
  /**
   * Hooks of the adapter that are only installed on request, since they say little or come very
   * often.
   */
  readonly optionalHooks?: readonly string[];
  /**
   * Members to write beside `type`, `command` and `timeout` in each entry, such as
   * `{ name: 'aepkit' }`.
   */
  readonly entry?: Readonly<Record<string, string>>;
  /** Whether the list of a hook has the entries themselves. Default: it has groups of entries. */
  readonly isFlat?: boolean;
  /** Members that the file needs beside `hooks`, such as `{ version: 1 }`. Default: none. */
  readonly fileMembers?: Readonly<Record<string, number>>;
  /**
   * Whether a program that runs these hooks appends the call to the command line, as a
   * here-document. Default: all write it to standard input.
   */
  readonly getsHereDocument?: boolean;
  /** Whether a hook prints `{}` if it has nothing to say. Default: it prints nothing. */
  readonly expectsJson?: boolean;
  /**
   * How the hooks of a project, which people on all systems share, can work on Windows. `bash`: the
   * agent runs the command in Git Bash. `powerShellMember`: it runs this member of an entry in
   * PowerShell instead. Default: neither, so such hooks work only where they were written.
   */
  readonly onWindows?: 'bash' | { readonly powerShellMember: string };
  /**
   * Whether the agent accepts comments, and skips an invalid entry. Default: a comment or an
   * invalid entry makes it ignore the whole file.
   */
  readonly isLenient?: boolean;
  /** Whether a member with the value `null` counts as missing. Default: it is invalid. */
  readonly acceptsNull?: boolean;
  /** Versions of the agent that cannot report to aepkit. Default: none is known. */
  readonly versions?: AgentVersions;
  /**
   * Versions of the agent that ignore the whole file because of a hook that they do not know.
   * This needs `versions`. Default: there are none.
   */
  readonly strictVersions?: StrictVersions;
  /**
   * Returns the files that can turn hooks off, in rising order of precedence. A path with `/` at
   * the end is a folder of JSON files. Default: the settings file.
   */
  readonly switchFiles?: (place: AgentPlace) => readonly string[];
  /**
   * Settings that turn all hooks off, with the value that does it: `{ 'hooks.enabled': false }`.
   * The last of the `switchFiles` that has the setting counts.
   */
  readonly offSwitches?: Readonly<Record<string, boolean>>;
  /** Returns further reasons why the agent does not run the installed hooks. */
  readonly problems?: (situation: HookSituation) => readonly HookProblem[];
  /** The agent's rules for commands and files. Default: aepkit does not read them. */
  readonly permissions?: PermissionSettings;
  /**
   * The command that continues a session, before the id of the session: `claude --resume`. Default:
   * none is known.
   */
  readonly resumeCommand?: string;
  /**
   * Returns the command that opens a session which the agent keeps in the background. It replaces
   * `resumeCommand`. `readFile` is that of `Sources`.
   */
  readonly attachCommand?: (
    session: string,
    readFile: (path: string) => string | undefined,
  ) => string | undefined;
  /** Where the agent lists its MCP servers. Default: aepkit cannot add itself there. */
  readonly mcp?: McpSettings;
}

/**
 * Returns whether an agent has made a hook call. The package of an agent that also runs the hooks
 * of others exports one as `isCaller`. It sees each call of these hooks, so it has to be quick.
 */
export type IsCaller = (payload: Readonly<Record<string, unknown>>) => boolean;

/** How an agent stores the MCP servers of its user. */
export interface McpSettings {
  /** Returns the path of a JSON or TOML file. */
  readonly file: (place: Pick<AgentPlace, 'folder' | 'env'>) => string;
  /** Member of the file that has the servers by name, such as `mcpServers`. */
  readonly member: string;
  /** Returns the entry of a server on standard input and output. */
  readonly entry: (command: string, args: string[], env: Record<string, string>) => object;
}

/** How an agent stores what it may do without a question. */
export interface PermissionSettings {
  /** Returns the files with rules. `*` in the name of a file stands for any characters. */
  readonly files: (place: AgentPlace) => readonly string[];
  /**
   * Returns the shell commands that a file allows, such as `git status` or `git *`. `settings` is
   * the content of a JSON or TOML file, and empty for any other.
   */
  readonly findAllowed: (
    settings: Readonly<Record<string, unknown>>,
    text: string,
  ) => readonly string[];
  /**
   * Returns the items that keep the agent from reading a folder, by the name of their list in the
   * settings file, such as `permissions.deny`. Default: aepkit cannot hide folders from this agent.
   */
  readonly hide?: (folder: string) => Readonly<Record<string, string>>;
  /** How to allow a command for good. Default: aepkit cannot do that for this agent. */
  readonly allow?: CommandRules;
}

/** How the settings of a user allow a shell command. */
export interface CommandRules {
  /** Name of the tool in a permission prompt for a command. */
  readonly tool: string;
  /** Path of the file, in the agent's own folder. */
  readonly file: string;
  /** Name of the list in a JSON file, such as `permissions.allow`. Default: a rule is a line. */
  readonly list?: string;
  /**
   * Returns the rule for a command, whose words need no quotes in a shell. Undefined if that rule
   * would allow far more than the command.
   */
  readonly toRule: (words: readonly string[]) => string | undefined;
  /** The effect of such a rule, as a sentence for people. */
  readonly effect: string;
}

/** How to find the version of an agent, and which versions work. */
export interface AgentVersions {
  /** Program that prints its version with `--version`. */
  readonly program: string;
  /** First version that reports to aepkit, such as `1.0.85`. */
  readonly oldest: string;
  /** Whether the program takes seconds. Only an installation asks it then. Default false. */
  readonly isSlow?: boolean;
}

/** Versions that ignore the whole settings file because of an unknown hook. */
export interface StrictVersions {
  /** First version that skips unknown hooks. */
  readonly before: string;
  /** Hooks that older versions know. They are listed under the first version that knows them. */
  readonly hooks: Readonly<Record<string, readonly string[]>>;
}

/** Where an agent runs. */
export interface AgentPlace {
  /** Folder with the settings of the user. */
  readonly folder: string;
  /** Folder of the project. Undefined if no particular project is checked. */
  readonly project: string | undefined;
  readonly platform: string;
  readonly env: Readonly<Record<string, string | undefined>>;
}

/** Info that decides whether installed hooks run. */
export interface HookSituation {
  /** Content of the settings file. */
  readonly settings: Readonly<Record<string, unknown>>;
  /**
   * Returns the values that a setting such as `hooks.enabled` has in the
   * {@link HookSettings.switchFiles}, in rising order of precedence. Also pass its former names.
   */
  readonly findValues: (
    ...names: readonly string[]
  ) => readonly { readonly file: string; readonly value: unknown }[];
  /** Path of the settings file, and the same path with symbolic links resolved. */
  readonly files: readonly string[];
  /** The installed hooks. */
  readonly hooks: readonly InstalledHook[];
}

/** A hook of aepkit in the settings of an agent. */
export interface InstalledHook {
  /** Name of the hook. */
  readonly event: string;
  readonly command: string;
  /** In the unit of the agent. */
  readonly timeout?: number | undefined;
  /** Limits the hook to some calls. */
  readonly matcher?: string | undefined;
  /** Index in the outer list of the settings, `hooks.NAME`. */
  readonly group: number;
  /** Index in the inner list, `hooks.NAME[group].hooks`. */
  readonly handler: number;
}

/**
 * A kind of information that aepkit can have of an agent. `answers`: you can answer its permission
 * prompts in aepkit.
 */
export type Subject =
  'turns' | 'calls' | 'outcomes' | 'subagents' | 'tokens' | 'permissions' | 'answers' | 'past';

/**
 * A source besides hooks that shows what an agent does: its `process`, its `status` file, its
 * `transcript`, or the `commands` that it has started.
 */
export type Signal = 'process' | 'status' | 'transcript' | 'commands';

/**
 * Limits of what aepkit sees of an agent. Its package exports one as `coverage`. Subjects that it
 * does not name are seen in full.
 */
export interface Coverage {
  /**
   * Version of the agent that produced the recorded sessions in the adapter package. Undefined if
   * the adapter follows the agent's documents, and was never tried with the agent.
   */
  readonly recordedVersion: string | undefined;
  /** Subjects that are seen with a limit, each with sentences for people. */
  readonly partly: Readonly<Partial<Record<Subject, string>>>;
  /** Subjects that are not seen, each with sentences for people. */
  readonly missing: Readonly<Partial<Record<Subject, string>>>;
  /** What each signal shows, in a few words. The process of every agent shows its exit. */
  readonly signals?: Readonly<Partial<Record<Exclude<Signal, 'process'>, string>>>;
}

/**
 * Why installed hooks do not work.
 *
 * - `invalid-settings`: a settings file of the agent cannot be read, or the agent ignores it.
 * - `unknown-hook`: the agent ignores its settings, because it does not know one of the hooks.
 * - `old-version`: this version of the agent does not report to aepkit.
 * - `turned-off`: a setting of the agent turns the hooks off.
 * - `managed-only`: your organization allows only its own hooks.
 * - `untrusted`: the agent skips hooks until you trust them, or turn them on, in its list of hooks.
 * - `missing-program`: a file that the hooks run is missing.
 * - `wrong-timeout`: the agent would end a hook too early, or wait for more than a day.
 */
export type HookProblemCode =
  | 'invalid-settings'
  | 'unknown-hook'
  | 'old-version'
  | 'turned-off'
  | 'managed-only'
  | 'untrusted'
  | 'missing-program'
  | 'wrong-timeout';

/** A reason why installed hooks do not work. */
export interface HookProblem {
  readonly code: HookProblemCode;
  /** The problem, for people. */
  readonly message: string;
  /** What to do, as a sentence for people, if the code alone does not say it. */
  readonly remedy?: string;
  /** File to correct, if it is not the one with the hooks. */
  readonly file?: string;
}
