// Converts a permission prompt from the shared server to the equivalent hook call.
import { defined, elementsOf } from '@aepkit/utils';

import {
  type CallServer,
  objects,
  own,
  ownCount,
  ownString,
  type ServerPrompt,
} from '../kit/index.js';
import { type FileChange, formatPatch } from './patches.js';

/**
 * Begins the message that tells the model why a call was denied. It's a separate message, because
 * the server's answer has no place for a reason.
 */
export const DENIAL_PREFIX = 'Denied in aepkit: ';

/** Larger prompts are left to their hook call, which is parsed in a worker thread. */
const MAX_CHARS = 131_072;

/** With any of these fields, Yes doesn't simply mean running the displayed command once. */
const EXTRA_GRANT_FIELDS = ['approvalId', 'networkApprovalContext', 'grantRoot'];

/** A quoted or bare part of a word, or the space between two words. */
const WORD_PART = /'([^']*)'|"((?:[^"\\]|\\[^])*)"|([^ '"\\]+)| /gy;
/** The model chooses the shell, so only these are unwrapped. The user has to see any other. */
const SYSTEM_SHELL = /^(?:\/usr(?:\/local)?|\/opt\/homebrew)?\/bin\/(?:ba|z|da)?sh$/;

/** Returns undefined for a prompt that we can't show in full, or can't answer with a plain Yes. */
export async function readPrompt(
  request: unknown,
  session: string,
  call: CallServer,
): Promise<Omit<ServerPrompt, 'answer'> | undefined> {
  const params = own(request, 'params');
  const thread = ownString(params, 'threadId');
  const item = ownString(params, 'itemId');
  const time = ownCount(params, 'startedAtMs');
  if (thread === undefined || item === undefined || time === 0) return undefined;
  if (!isSimpleApproval(params)) return undefined;

  const isPatch = own(request, 'method') === 'item/fileChange/requestApproval';
  const command = isPatch ? await readPatch(call, thread, item) : readCommand(params);
  if (command === undefined || command.length > MAX_CHARS) return undefined;
  const payload = defined({
    session_id: session,
    hook_event_name: 'PermissionRequest',
    agent_id: thread === session ? undefined : thread,
    turn_id: ownString(params, 'turnId'),
    cwd: ownString(params, 'cwd'),
    tool_name: isPatch ? 'apply_patch' : 'Bash',
    tool_use_id: item,
    tool_input: defined({
      command,
      description: ownString(params, 'reason'),
      permissions: own(params, 'additionalPermissions') ?? undefined,
    }),
  });
  return { id: `${thread} ${item} ${time}`, time, payload };
}

function isSimpleApproval(params: unknown): boolean {
  const decisions = own(params, 'availableDecisions') ?? ['accept'];
  return (
    (own(params, 'kind') ?? 'command') === 'command' &&
    (own(params, 'environmentId') ?? 'local') === 'local' &&
    elementsOf(decisions).includes('accept') &&
    EXTRA_GRANT_FIELDS.every((name) => (own(params, name) ?? null) === null)
  );
}

/** The server shell-quotes commands, as in `/bin/bash -c 'touch one'`. */
function readCommand(params: unknown): string | undefined {
  const line = ownString(params, 'command');
  if (line === undefined || line.length > MAX_CHARS) return undefined;
  const words = [''];
  let length = 0;
  for (const [part, single, double, bare] of line.matchAll(WORD_PART)) {
    length += part.length;
    const text = single ?? double?.replace(/\\([$`"\\])/g, '$1') ?? bare;
    words.push(text === undefined ? '' : `${words.pop() ?? ''}${text}`);
  }
  const [shell = '', flag = '', script, ...extraArgs] = words;
  const isScript = SYSTEM_SHELL.test(shell) && /^-l?c$/.test(flag) && extraArgs.length === 0;
  return isScript && length === line.length ? script : line;
}

/** The prompt only has an item id, so rejoin the thread to fetch the turn with that item. */
async function readPatch(call: CallServer, threadId: string, id: string) {
  const initialTurnsPage = { limit: 1, itemsView: 'full' };
  const response = await call('thread/resume', { threadId, excludeTurns: true, initialTurnsPage });
  const item = objects(own(own(response, 'initialTurnsPage'), 'data'))
    .flatMap((turn) => objects(own(turn, 'items')))
    .find((each) => own(each, 'id') === id);
  const changes = elementsOf(own(item, 'changes')).map(readChange);
  const isComplete = changes.every((change) => change !== undefined);
  return isComplete && changes.length > 0 ? formatPatch(changes) : undefined;
}

function readChange(change: unknown): FileChange | undefined {
  const path = ownString(change, 'path');
  const text = ownString(change, 'diff');
  const kind = own(change, 'kind');
  const type = ['add', 'delete', 'update'].find((each) => each === own(kind, 'type'));
  if (path === undefined || text === undefined || type === undefined) return undefined;
  return { path, type, text, movedTo: ownString(kind, 'move_path') };
}
