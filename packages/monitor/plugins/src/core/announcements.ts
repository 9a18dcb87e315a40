import { defineService } from '@aepkit/plugin';

/** A notification that isn't about a session. Its text must be free of captured content. */
export interface Announcement {
  /** `limit` means that a usage limit is nearly or fully used. `notify-on` filters by this. */
  readonly reason: 'limit';
  readonly title: string;
  readonly text: string;
  readonly agent?: string;
}

/**
 * Sends a notification on every channel, unless the settings suppress it. Never throws.
 * `@aepkit/monitor-plugins/notify` provides it and can be turned off, so ask for it with
 * `optional`.
 */
export const NOTIFY = defineService<(announcement: Announcement) => void>('@aepkit/monitor/notify');

/** An agent that could take over from a session at its usage limit. */
export interface Alternative {
  readonly agent: string;
  /** Usage of its tightest limit, if it reports any. */
  readonly usedPercent: number | undefined;
}

export type FindAlternative = (sessionId: number) => Promise<Alternative | undefined>;

/** Sets how notifications find an alternative to offer. Optional, like {@link NOTIFY}. */
export const ALTERNATIVES = defineService<(find: FindAlternative) => void>(
  '@aepkit/monitor/alternatives',
);
