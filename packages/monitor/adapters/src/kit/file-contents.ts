// At the `redacted` level, tool Events omit whole-file copies (over half of all text), duplicate
// copies of an edit, and the contents of files like `.env`.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import {
  OMITTED_FILE,
  toStoredResult,
  touchesSecretFile,
  withoutEditText,
} from '@aepkit/model/activity/stored-edits';
import { defined, ownString } from '@aepkit/utils';

interface FileCall {
  readonly name: string;
  readonly input: JsonValue;
}

export function withoutFiles(
  type: string,
  data: JsonObject,
  { name, input }: FileCall,
): JsonObject {
  if (type === 'tool.requested') {
    const args = withoutEditText(name, input);
    // Keep `args`, which the digest is computed from.
    return args === input ? data : { ...data, args_redacted: args };
  }
  if (type === 'tool.completed') {
    const call = { input, result: data.result, hasFailed: data.status === 'error' };
    const result = toStoredResult(name, call);
    return result === data.result ? data : defined({ ...data, result });
  }
  if (!touchesSecretFile(input)) return data;

  // An error quotes the text that the tool could not find, and a prompt can quote a whole patch.
  if (type === 'tool.failed') {
    const error = defined({ type: ownString(data.error, 'type'), message: OMITTED_FILE });
    return { ...data, error };
  }
  const prompt = ownString(data, 'prompt');
  return prompt === undefined ? data : { ...data, prompt: prompt.replace(/^[+\- ].*\n?/gm, '') };
}

/** Whether the digest of a call's input could give away the content of a file like `.env`. */
export function writesSecretFile({ name, input }: FileCall): boolean {
  return touchesSecretFile(input) && withoutEditText(name, input) !== input;
}
