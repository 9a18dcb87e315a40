// What the level `redacted` leaves out of the Events about a call: copies of whole files, which are
// more than half of all text, every copy of an edit but one, and the content of files like `.env`.
import {
  OMITTED_FILE,
  toStoredResult,
  touchesSecretFile,
  withoutEditText,
} from '@aepkit/activity/stored-edits';
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { defined, ownString } from '@aepkit/utils';

interface FileCall {
  readonly name: string;
  readonly input: JsonValue;
}

/** Returns the payload of an Event about a call, without what `redacted` leaves out. */
export function withoutFiles(
  type: string,
  data: JsonObject,
  { name, input }: FileCall,
): JsonObject {
  if (type === 'tool.requested') {
    const args = withoutEditText(name, input);
    // `args` stays for its digest.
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
