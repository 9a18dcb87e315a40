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
