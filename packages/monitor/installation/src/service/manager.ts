/** A program and its arguments. */
export type CommandLine = readonly [program: string, ...args: string[]];

/** The collector that a service runs. */
export interface ServiceProgram {
  /** Path of Node. */
  readonly node: string;
  /** File that runs `aep`. */
  readonly main: string;
  /** Variables that the collector gets. */
  readonly env: Readonly<Record<string, string>>;
}

/** The part of an operating system that starts programs at login. */
export interface ServiceManager {
  /** Name for people. */
  readonly title: string;
  /** File that describes the service. */
  readonly file: string;
  readonly encoding: 'utf8' | 'utf16le';
  /** File of the log, or the command that shows it. */
  readonly log: string;
  /** Returns the text of the file. */
  describe(program: ServiceProgram): string;
  /** Returns a path as it is written in the file. */
  quote(path: string): string;
  /** Succeeds if this user has the manager. */
  readonly probe: CommandLine;
  /** Starts the service, now and at each login. */
  readonly enable: readonly CommandLine[];
  /** Stops the service, and takes {@link enable} back. */
  readonly disable: readonly CommandLine[];
  /** Starts the service from the next login on. */
  readonly register: readonly CommandLine[];
  /** Takes {@link register} back. A service that runs keeps running. */
  readonly unregister: readonly CommandLine[];
  /** Prints the state of the service. */
  readonly query: CommandLine;
  /** Matches the state of a service that runs. */
  readonly running: RegExp;
  /**
   * Whether {@link disable} returns before the service is gone. Until then {@link query} succeeds,
   * and {@link enable} fails. Default false.
   */
  readonly disablesLate?: boolean;
  /** Adapts the process that the manager has started. Default: nothing is needed. */
  readonly adaptProcess?: () => void;
}

/** Wait between a crash and the next start, in seconds. */
export const RESTART_S = 5;
/** Description of the service in the lists of the system. */
export const DESCRIPTION = 'aepkit: stores what your AI coding agents do';

/** Returns a string that is safe as the content of an XML element. */
export function escapeXml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
