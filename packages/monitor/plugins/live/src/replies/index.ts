import { type Access, type CallerId, OWNER } from '@aepkit/access';
import { ROUTES } from '@aepkit/api';
import { boolean } from '@aepkit/config';
import { definePlugin } from '@aepkit/plugin';
import { API } from '@aepkit/plugin-core';
import { HISTORY } from '@aepkit/storage';
import { defined } from '@aepkit/utils';

import { AGENT_PLUGINS, LIVE_SESSIONS } from '../hooks/index.js';
import { checkSharedStore } from '../shared-store.js';
import { FIND_TERMINAL } from '../terminal/index.js';
import { findChannel } from './channels.js';
import { type Entry, ReplyQueue } from './queue.js';
import { fromSaved, SAVED_REPLIES, toSaved } from './saved-replies.js';
import { readSession } from './sessions.js';

const settings = {
  replies: boolean({
    default: false,
    live: true,
    editable: true,
    help: 'Whether the page, `aep reply` and tokens with the scope `control` can give your agents their next prompt. A prompt can make an agent run any command.',
  }),
};

/**
 * Passes the next prompt to agents on this machine, and adds the routes under
 * `/api/sessions/{sessionId}/replies`. A reply is not a command of the protocol, so neither an
 * uplink nor the button of a notification can carry one.
 */
export const repliesPlugin = definePlugin({
  name: 'replies',
  settings,
  needs: {
    api: API,
    history: HISTORY,
    live: LIVE_SESSIONS,
    plugins: AGENT_PLUGINS,
    findTerminal: FIND_TERMINAL,
  },
  check: (values) => checkSharedStore(settings, values),
  async setup({ access, log, state }, values, { api, history, ...services }) {
    const { live } = services;
    let isOn = values.replies;
    const saved = await state.open(SAVED_REPLIES);
    const isLive = ({ name }: Entry): boolean => live.find(name) !== undefined;
    const queue = new ReplyQueue(
      {
        isOn: () => isOn,
        mayReply: (author) => mayReply(access, author),
        readSession: (sessionId) => readSession(history, sessionId),
        findChannel: (session, kind) => findChannel({ ...services, log }, session, kind),
        lowerPrompt: (name, text) => live.find(name)?.lowerPrompt(text),
        save: (entries) => saved.save(toSaved(entries.filter(isLive))),
        log,
      },
      fromSaved(saved.value),
    );
    saved.onForget((name) => queue.forget(name));

    api(ROUTES['GET /api/sessions/{sessionId}/replies'], ({ sessionId }) => queue.read(sessionId));
    api(
      ROUTES['POST /api/sessions/{sessionId}/replies'],
      ({ sessionId, body }, { name, tokenId }) =>
        queue.add(sessionId, { ...body, author: defined({ name, tokenId }) }),
    );
    api(ROUTES['DELETE /api/sessions/{sessionId}/replies/{id}'], async ({ sessionId, id }) => ({
      text: await queue.takeBack(sessionId, id),
    }));

    return {
      ready: () => queue.start(),
      reload({ replies }) {
        isOn = replies;
      },
      stop: () => queue.close(),
    };
  },
});

/** Demands the same rights as the routes, which reject a restricted token. */
function mayReply(access: Access, author: CallerId): boolean {
  if (author.name === OWNER) return true;
  const rights = access.findCaller(author);
  return rights?.scopes.has('control') === true && rights.only === undefined;
}
