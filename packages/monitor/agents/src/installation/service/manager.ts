export type CommandLine = readonly [program: string, ...args: string[]];

/** The monitor that a service runs. */
export interface ServiceProgram {
  /** The path of the Node executable. */
  readonly node: string;
  /** The path of `aep`'s entry point. */
  readonly main: string;
  readonly env: Readonly<Record<string, string>>;
}

/** The part of an operating system that starts programs at login. */
export interface ServiceManager {
  /** The display name. */
  readonly title: string;
  /** The path of the service file. */
  readonly file: string;
  readonly encoding: 'utf8' | 'utf16le';
  /** The log's path, or the command that shows it. */
  readonly log: string;
  /** Returns the contents of the service file. */
  describe(program: ServiceProgram): string;
  /** Quotes a path for the service file. */
  quote(path: string): string;
  /** Succeeds if the manager is available to this user. */
  readonly probe: CommandLine;
  /** Starts the service, now and at each login. */
  readonly enable: readonly CommandLine[];
  /** Stops the service and undoes {@link enable}. */
  readonly disable: readonly CommandLine[];
  /** Starts the service at future logins, but not now. */
  readonly register: readonly CommandLine[];
  /** Undoes {@link register} without stopping the service. */
  readonly unregister: readonly CommandLine[];
  /** Prints the service's state. */
  readonly query: CommandLine;
  /** Matches the output of {@link query} while the service is running. */
  readonly running: RegExp;
  /**
   * Whether {@link disable} returns before the service is gone. In the meantime, {@link query}
   * succeeds and {@link enable} fails.
   */
  readonly isDisableAsync?: boolean;
  /** Works around the manager's quirks from inside the process that it started. */
  readonly adaptProcess?: () => void;
}

/** The delay before restarting after a crash. */
export const RESTART_S = 5;
/** Shown in the system's list of services. */
export const DESCRIPTION = 'aepkit: stores what your AI coding agents do';

/** Escapes text for an XML element, but not for an attribute. */
export function escapeXml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
