// Tells from a turn's last step whether it has failed. The SDK doesn't throw for any of these.
import type { StepResult, ToolSet } from 'ai';

const BROKE_OFF = 'the response broke off';
/** What servers that imitate OpenAI's API call a complete answer. The SDK maps these to `other`. */
const RAW_STOPS: readonly string[] = ['eos', 'eos_token', 'end_turn', 'stop_sequence', 'stop'];

/** Only the last step counts, since any text before a call just led up to the answer. */
export function findFailure(step: StepResult<ToolSet>, isStructured: boolean): string | undefined {
  const { finishReason, rawFinishReason, text, files, toolCalls } = step;
  switch (finishReason) {
    case 'stop':
    case 'tool-calls':
      return undefined;
    case 'length': {
      // Half a text is the answer that the app's own limit asks for, but half an object is useless.
      const hasContent = text.trim() !== '' || files.length > 0;
      if (hasContent && toolCalls.length === 0 && !isStructured) return undefined;
      return "the model ran out of tokens before it answered. Raise maxOutputTokens, or the model's context size";
    }
    case 'content-filter':
      return "the provider's content filter withheld the answer";
    case 'error':
      return 'the model stopped with an error';
    case 'interrupted':
      return BROKE_OFF;
    case 'other':
      if (typeof rawFinishReason !== 'string') return BROKE_OFF;
      return RAW_STOPS.includes(rawFinishReason.toLowerCase())
        ? undefined
        : describeUnknown(rawFinishReason);
    default:
      // A new reason fails our build. It also fails the turn, since an app's SDK may be newer.
      return describeUnknown(finishReason satisfies never);
  }
}

function describeUnknown(reason: unknown): string {
  return `the model stopped for an unknown reason: ${String(reason)}`;
}
