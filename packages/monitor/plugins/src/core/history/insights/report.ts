import type { Day } from '../days.js';
import type { Entry } from '../sessions/catalog.js';

/** The first letter of a finding's id names its section, and so the scan that finds it again. */
export const SECTION_LETTERS = { failure: 'f', cost: 'u' };
type Section = keyof typeof SECTION_LETTERS;

export type SessionInfo = Pick<Entry, 'project' | 'worktree' | 'title'>;

/** The context that all sections share. */
export interface Report {
  /** Maximum number of rows in a section. */
  readonly limit: number;
  /** Whether the caller may read commands, errors, projects and branches. */
  readonly mayRead: boolean;
  readonly days: readonly Day[];
  /** The period to compare with, if the history covers it. */
  readonly previous: { readonly since: number; readonly until: number } | null;
  /**
   * Records a finding's sessions and returns its id. The id comes from the first key, but the other
   * keys resolve to it too, so links survive when a different group becomes the largest.
   */
  link(
    section: Section,
    keys: readonly string[],
    sessionIds: ReadonlySet<number>,
  ): { readonly finding: string; readonly sessions: number };
  /** Whether this report is only being run to list the sessions behind this finding. */
  isTarget(section: Section, key: string): boolean;
  session(sessionId: number): SessionInfo;
  nameProject(project: string | null): {
    readonly project: string | null;
    readonly projectName: string | null;
  };
}
