import type { LaunchObstacle } from '@aepkit/api';
import { RouteError } from '@aepkit/plugin';

type Code = LaunchObstacle['code'];

/** `detail` is either the agent's title or the whole message. */
const MESSAGES: Readonly<Record<Code, (detail: string) => string>> = {
  'starting-off': () =>
    'Starting sessions is off. Turn it on in Settings, on the computer that runs your agents.',
  'not-owner': () =>
    "Only this computer's owner and their paired devices can start or end sessions.",
  central: () => "This collector shares its database with others, so it can't start or end agents.",
  'no-tmux': (message) => message,
  'too-many': (message) => message,
  'unsafe-settings': (message) => message,
  unsupported: (title) => `aepkit can't start ${title}.`,
  'not-installed': (title) => `aepkit can't find ${title}. Install it, or run aep doctor.`,
  'not-connected': (title) => `${title} isn't connected to aepkit. Connect it in Settings.`,
  'unknown-project': () =>
    "aepkit only starts agents in your existing projects, and this folder isn't one of them.",
  elsewhere: () => "This session didn't run on this computer.",
  running: () => 'This session is still running.',
};

export function obstacle(code: Code, detail = ''): LaunchObstacle {
  return { code, message: MESSAGES[code](detail) };
}

export function refuse({ code, message }: LaunchObstacle): never {
  throw new RouteError(code === 'not-owner' ? 403 : 409, code, message);
}
