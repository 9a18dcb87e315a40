import type { Day } from '../days.js';
import type { Entry } from '../sessions/catalog.js';
import type { Pace } from './groups.js';

/** The first letter of a finding's id names its section, and so the scan that finds it again. */
export const SECTION_LETTERS = { failure: 'f', command: 'c', cost: 'u', cache: 'm', wait: 'w' };
type Section = keyof typeof SECTION_LETTERS;

/** Where a session works, and its title. */
export type Place = Pick<Entry, 'project' | 'worktree' | 'title'>;

/** What every section of the insights works with. */
export interface Report {
  /** Maximum number of rows in a section. */
  readonly limit: number;
  /** Whether the caller may read commands, errors, projects and branches. */
  readonly mayRead: boolean;
  readonly days: readonly Day[];
  /** The period to compare with, if the history covers it. */
  readonly previous: { readonly since: number; readonly until: number } | null;
  readonly pace: Pace;
  /**
   * Returns the id of a finding, and records its sessions. The first key gives the id, but the
   * others lead to it too, so that a link survives a change in which of them is the largest.
   */
  link(
    section: Section,
    keys: readonly string[],
    sessionIds: ReadonlySet<number>,
  ): { readonly finding: string; readonly sessions: number };
  /** Whether the report only serves to list the sessions of the finding with this key. */
  isSought(section: Section, key: string): boolean;
  placeOf(sessionId: number): Place;
  nameProject(project: string | null): {
    readonly project: string | null;
    readonly projectName: string | null;
  };
}
