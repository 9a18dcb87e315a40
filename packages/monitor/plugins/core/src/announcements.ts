import { defineService } from '@aepkit/plugin';

/** A notification that is not about a session. Its text must not contain content. */
export interface Announcement {
  /** `limit`: a usage limit is nearly or fully used. The `notify-on` setting selects by it. */
  readonly reason: 'limit';
  readonly title: string;
  readonly text: string;
  readonly agent?: string;
}

/**
 * Sends a notification on every channel, unless the settings suppress it. Never throws.
 * `@aepkit/plugin-notify` provides it and can be turned off, so ask for it with `optional`.
 */
export const NOTIFY = defineService<(announcement: Announcement) => void>(
  '@aepkit/plugin-core/notify',
);

/** An agent that could take over from a session at its usage limit. */
export interface Alternative {
  readonly agent: string;
  /** Of its tightest limit. Undefined if it reports none. */
  readonly usedPercent: number | undefined;
  /** Whether the page can start it. Otherwise only `aep resume --in` can. */
  readonly canStartFromPage: boolean;
}

/** Returns the {@link Alternative} for a session of the history, if there is one. */
export type FindAlternative = (sessionId: number) => Promise<Alternative | undefined>;

/** Sets how notifications find an alternative to offer. Optional, like {@link NOTIFY}. */
export const ALTERNATIVES = defineService<(find: FindAlternative) => void>(
  '@aepkit/plugin-core/alternatives',
);
