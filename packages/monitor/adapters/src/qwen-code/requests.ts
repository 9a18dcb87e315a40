// Qwen Code logs every model request, including those made by subagents.
import { ignoreErrors } from '@aepkit/utils';

import {
  errorEvent,
  type HookEvent,
  own,
  ownCount,
  ownString,
  ownTime,
  parsePayload,
  type ResponseTokens,
  type TranscriptReader,
  type TranscriptStep,
  transcriptStep,
  usageEvent,
} from '../kit/index.js';
import { AGENT } from './adapter.js';

interface Request {
  readonly tokens?: ResponseTokens;
  readonly error?: Readonly<Record<'message' | 'type', string | undefined>>;
  /** The prompt that the request works on, unless it's a side request, such as for a title. */
  readonly prompt?: string | undefined;
}

export function readRequest(line: unknown): Request {
  const request = own(own(line, 'systemPayload'), 'uiEvent');
  const text = (name: string) => ownString(request, name);
  const count = (name: string) => ownCount(request, `${name}_token_count`);
  // A subagent's error is reported as its call's result.
  const isMain = own(request, 'subagent_name') === undefined;
  const prompt = isMain ? /^[\w-]+#{8}\w+$/.exec(text('prompt_id') ?? '')?.[0] : undefined;
  if (text('event.name') === 'qwen-code.api_error' && isMain) {
    return { prompt, error: { message: text('error_message'), type: text('error_type') } };
  }
  if (text('event.name') !== 'qwen-code.api_response') return {};
  const input = count('input');
  // Providers differ in whether the output includes thoughts. The total always does.
  const output = Math.max(count('output'), count('total') - input);
  const tokens = { model: text('model'), input, output, cacheRead: count('cached_content') };
  return input + output === 0 ? { prompt } : { prompt, tokens };
}

/** Reads `{session}.telemetry.json`. Like a subagent's, its steps are assigned to turns by time. */
export function requestLogReader(): TranscriptReader {
  /** An error only fails its turn if no other request for the same prompt follows. */
  let failure: { readonly prompt: string; readonly step: TranscriptStep } | undefined;
  const takeFailure = (prompt?: string): TranscriptStep[] => {
    const steps = failure === undefined || failure.prompt === prompt ? [] : [failure.step];
    failure = undefined;
    return steps;
  };
  return {
    version: undefined,
    end: () => takeFailure(),
    read(text) {
      const line = ignoreErrors(() => parsePayload(text));
      const id = ownString(line, 'uuid');
      const time = ownTime(line);
      if (id === undefined || !(time > 0)) return undefined;
      const common = { session_id: ownString(line, 'sessionId'), hook_event_name: 'Request' };
      const toStep = (event: HookEvent) => transcriptStep(common, { id, time, event });
      const { tokens, error, prompt } = own(line, 'forkedFrom') ? {} : readRequest(line);
      const steps = prompt === undefined ? [] : takeFailure(prompt);
      if (prompt !== undefined && error !== undefined) {
        failure = { prompt, step: toStep(errorEvent(AGENT, error.message ?? '')) };
      }
      return tokens === undefined ? steps : [...steps, toStep(usageEvent(AGENT, tokens))];
    },
  };
}
