import type { ReplyObstacle } from '@aepkit/api';

/** Why a session does not take a reply now, or why a reply was not sent. */
export type ObstacleCode = ReplyObstacle['code'];

const MESSAGES: Readonly<Record<ObstacleCode, (title: string) => string>> = {
  'replies-off': () => 'Replies are off, since a reply can make an agent run any command.',
  unsupported: (title) => `${title} does not take replies from here.`,
  elsewhere: () => "aepkit isn't following this session live, so it's read-only.",
  ended: () => 'The session has ended.',
  'asks-you': (title) => `${title} needs an answer first.`,
  sending: () => 'A reply is on its way.',
  'no-way': (title) => `aepkit can't reach this ${title} session. Reply in its terminal.`,
  draft: () => 'Its terminal has a draft. Send or delete that first.',
  'no-input': () => 'Its terminal does not show the input line.',
  interrupted: (title) => `After a stopped turn, ${title} takes a prompt only in its terminal.`,
  'turn-ended': () => 'The turn has failed, or was stopped.',
  overtaken: () => 'Another turn has started first.',
  restarted: () => 'aepkit has restarted, and your capture level does not let it store this text.',
  revoked: () => 'The browser or token that wrote it has lost its rights.',
  'not-taken': (title) =>
    `aepkit could not pass it to ${title}. Look at its terminal, and at the log of aepkit.`,
};

export const OBSTACLE_CODES = Object.keys(MESSAGES) as readonly ObstacleCode[];

/** Returns an obstacle with its sentence for people. `title` is the name of the agent. */
export function describeObstacle(code: ObstacleCode, title: string): ReplyObstacle {
  return { code, message: MESSAGES[code](title) };
}
