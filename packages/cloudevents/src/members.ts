// Both directions copy each member's JSON text, so that large numbers keep their precision.
import { JsonEditor } from '@aepkit/utils';

/** The type prefix of CloudEvents that carry an Event (AEP-0005 §1, B3). */
export const TYPE_ROOT = 'dev.aep.';

/** Members that have the same name on both sides (B2, B5). */
export const COPIED: readonly string[] = ['id', 'source', 'subject', 'time', 'data', 'traceparent'];

/** Maps Event attribute names to CloudEvent attribute names (B4). */
export const RENAMED: ReadonlyMap<string, string> = new Map([
  ['aep', 'aepversion'],
  ['agent', 'aepagentid'],
  ['session', 'aepsessionid'],
  ['run', 'aeprunid'],
  ['step', 'aepstep'],
  ['seq', 'aepsequence'],
  ['epoch', 'aepepoch'],
  ['cause', 'aepcausationid'],
  ['severity', 'aepseverity'],
  ['capture', 'aepcapture'],
]);

export interface MappingOptions {
  /** Called with the name of each extension attribute that the other format can't represent. */
  readonly onDropped?: ((name: string) => void) | undefined;
}

/** Returns the JSON text of each member of an object, or of each element of an array. */
export function readMembers(json: string, open: '{' | '['): [name: string, json: string][] {
  const members: [name: string, json: string][] = [];
  const editor = new JsonEditor(json);
  editor.filter(open, (name) => {
    members.push([name, editor.read()]);
    return true;
  });
  return members;
}

/** Assembles a JSON object from members that are already serialized. */
export function writeObject(members: ReadonlyMap<string, string>): string {
  const pairs = [...members].map(([name, json]) => `${JSON.stringify(name)}:${json}`);
  return `{${pairs.join(',')}}`;
}
