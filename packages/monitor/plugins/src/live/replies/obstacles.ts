import type { Replies } from '@aepkit/adapters/kit';
import type { ReplyObstacle } from '@aepkit/model/api';

/** Why a session can't accept a reply right now, or why a reply wasn't sent. */
export type ObstacleCode = ReplyObstacle['code'];

const MESSAGES: Readonly<Record<ObstacleCode, (title: string, replies: Replies) => string>> = {
  'replies-off': () => 'Replies are off, because a reply can make an agent run any command.',
  unsupported: (title) => `${title} doesn't take replies from here.`,
  elsewhere: () => "aepkit isn't following this session live, so it's read-only.",
  ended: () => 'The session has ended.',
  'asks-you': (title) => `${title} needs an answer first.`,
  sending: () => 'A reply is on its way.',
  'no-way': (title, { terminal }) =>
    terminal === undefined
      ? `To reply from here, restart ${title} so that it connects to aepkit.`
      : `To reply from here, start ${title} with aep new, or in tmux, Zellij or kitty.`,
  draft: () => "There's unsent text in its terminal. Send or delete that first.",
  'no-input': () =>
    "Its terminal may be showing a dialog or another conversation. Go back to this session's input line, or reply there.",
  background: (title) =>
    `${title} runs this session in the background. To reply, open it with aep resume.`,
  suspended: (title) => `${title} is suspended. Run fg in its terminal first.`,
  interrupted: (title) =>
    `After a stopped turn, ${title} needs its next prompt in its terminal. To avoid that, start it with aep new.`,
  'turn-ended': () => 'The turn failed or was stopped.',
  overtaken: () => 'Another turn started first.',
  restarted: () => "aepkit restarted, and your privacy setting doesn't let it save this text.",
  revoked: () => 'The browser or token that wrote it no longer has access.',
  'not-taken': (title) =>
    `aepkit couldn't deliver it to ${title}. Check its terminal and aepkit's log.`,
};

const PERSISTENT: readonly ObstacleCode[] = [
  'replies-off',
  'unsupported',
  'elsewhere',
  'ended',
  'no-way',
  'background',
  'interrupted',
];

export const OBSTACLE_CODES = Object.keys(MESSAGES) as readonly ObstacleCode[];

export function describeObstacle(
  code: ObstacleCode,
  { title, replies }: { readonly title: string; readonly replies: Replies },
): ReplyObstacle {
  return { code, message: MESSAGES[code](title, replies), isLasting: PERSISTENT.includes(code) };
}
