// The prompt and the answer of a turn.
import type { Turn } from '@aepkit/api';
import { ownString } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import { Icon } from '../drawing.js';
import { timeWithSeconds, visible } from '../format.js';
import { LoadError, useEvent } from '../load.js';
import { Prose } from '../text.js';

/**
 * A `Turn` contains at most this many characters of its prompt, and of its answer. The Events have
 * the whole text.
 */
const STORED_CHARS = 1000;
/** A prompt of this length reads well in bold. */
const SHORT_CHARS = 160;

const WITHOUT_ANSWER: Readonly<Record<Turn['outcome'], string>> = {
  working: '',
  finished: 'Finished. The answer was not stored.',
  failed: 'Failed. The reason was not stored.',
  cancelled: 'Stopped.',
  unfinished: 'The end was not reported.',
};

/** What differs between a prompt and an answer. */
interface Part {
  readonly time: number;
  readonly icon: 'prompt' | 'answer' | 'failed';
  /** The beginning of the text. */
  readonly text: string | null;
  /** Shown if there is no text. */
  readonly missing: string;
  /** The Event with the whole text, and the member of its payload that has it. */
  readonly event: string | null;
  readonly member: string;
}

function readPrompt({ startedAt, prompt, startEvent }: Turn): Part {
  return {
    time: startedAt,
    icon: 'prompt',
    text: prompt,
    missing: 'The prompt was not stored.',
    event: startEvent,
    member: 'prompt',
  };
}

function readAnswer(turn: Turn): Part {
  return {
    time: turn.endedAt ?? turn.startedAt,
    icon: turn.outcome === 'failed' ? 'failed' : 'answer',
    text: turn.error ?? turn.answer,
    missing: WITHOUT_ANSWER[turn.outcome],
    event: turn.endEvent,
    member: 'summary',
  };
}

/** Returns the text of a part. After `loadAll`, it is the whole text. */
function useText(sessionId: number, part: Part) {
  const [wantsAll, setWantsAll] = useState(false);
  const event = useEvent(sessionId, wantsAll ? part.event : null);
  const payload = event.data?.data;
  const text = ownString(payload, part.member) ?? ownString(payload?.error, 'message') ?? part.text;
  const isCut = !wantsAll && text !== null && text.length >= STORED_CHARS;
  return { text, isCut, event, loadAll: () => setWantsAll(true) };
}

interface MessageProps {
  readonly turn: Turn;
  readonly part: 'prompt' | 'answer';
  /** Only for the answer of the previous turn: the prompt that it belongs to. */
  readonly title?: string;
}

/** The prompt of a turn, or its answer or error. */
export function Message({ turn, part: name, title }: MessageProps) {
  const isPrompt = name === 'prompt';
  const part = isPrompt ? readPrompt(turn) : readAnswer(turn);
  const { text, isCut, event, loadAll } = useText(turn.sessionId, part);
  if (title !== undefined && text === null) return null;

  const isBold = isPrompt && text !== null && text.length <= SHORT_CHARS;
  return (
    <div class={title === undefined ? 'message cells' : 'message cells desktop'}>
      <time class="desktop">{timeWithSeconds(part.time)}</time>
      <Icon shape={part.icon} label={isPrompt ? 'You' : 'Answer'} />
      <div class={isBold ? 'prose strong' : 'prose'}>
        {title !== undefined && <p class="note cut">{visible(title)}</p>}
        {text === null ? <p class="quiet">{part.missing}</p> : <Prose text={text} />}
        {isCut && (
          <button class="text-btn" onClick={loadAll}>
            Show all of it
          </button>
        )}
        <LoadError {...event} />
      </div>
    </div>
  );
}
