// Decides which values of a JSON object or list are secret because of their names or neighbours.
import { credentialName, isVagueSecret } from './names.js';
import type { Span } from './rule.js';

/** A value in a JSON text. */
export interface JsonPart extends Span {
  /** `strings` is a list that contains only strings. */
  readonly kind: 'object' | 'list' | 'strings' | 'string' | 'other';
  /** The name, if the value is a member. */
  readonly name: string;
  /** The decoded string, or the source of a number, boolean or null. */
  readonly text: string;
}

/** Members of a pair such as `{ "name": "DB_PASSWORD", "value": "…" }`. */
const PAIR_NAME = /^(?:name|key|variable|env|id|field|header|param)$/i;
const PAIR_VALUE = /^(?:value|val|content|default|secretValue|SecretString)$/i;
/** Private members of a JSON Web Key (RFC 7518 §6). */
const WEB_KEY = /^(?:[dpqk]|d[pq]|qi|oth)$/;
const KUBERNETES_DATA = /^(?:data|stringData)$/;
const FLAG_OR_HEADER = /^-|^(?:proxy-)?authorization$|cookie$|^x-/i;

/** Returns the members of an object that are secret because of their name or of other members. */
export function secretMembers(members: readonly JsonPart[]): readonly JsonPart[] {
  const strings = members.filter(({ kind }) => kind === 'string');
  const has = (name: string): boolean => strings.some((member) => member.name === name);
  const isWebKey = has('kty');
  const isKubernetesSecret = strings.some(({ name, text }) => name === 'kind' && text === 'Secret');
  const isAzureStorageKey = has('keyName') && has('permissions');
  const isPair =
    isAzureStorageKey ||
    strings.some(({ name, text }) => PAIR_NAME.test(name) && isClearName(text));

  return members.filter((member) => {
    const { name, kind } = member;
    if (isEmpty(member)) return false;
    if (isPair && kind === 'string' && PAIR_VALUE.test(name)) return true;
    if (isWebKey && WEB_KEY.test(name)) return true;
    if (isKubernetesSecret && KUBERNETES_DATA.test(name)) return true;
    return isSecretByName(member);
  });
}

/**
 * Returns the items of a list that are secret because of the item before: arguments of a command,
 * and headers.
 */
export function secretItems(items: readonly JsonPart[]): readonly JsonPart[] {
  return items.filter(({ kind, text }, index) => {
    const before = items[index - 1];
    if (kind !== 'string' || before?.kind !== 'string' || text.startsWith('-')) return false;
    return FLAG_OR_HEADER.test(before.text) && isClearName(before.text);
  });
}

/** Whether a value is `null`, `""`, `[]` or `{}`, which hide nothing. */
function isEmpty({ kind, text, start, end }: JsonPart): boolean {
  return kind === 'other' ? text === 'null' : end - start === 2;
}

function isSecretByName({ name, kind, text }: JsonPart): boolean {
  switch (credentialName(name)) {
    case 'all':
      return true;
    case 'strings':
      return kind === 'string' || kind === 'strings';
    case 'vague':
      return kind === 'string' && isVagueSecret(name, text, { assigned: true });
    case undefined:
      return false;
  }
}

/** Whether a name always means a credential, such as `password` but not `key`. */
function isClearName(name: string): boolean {
  const marks = credentialName(name);
  return marks === 'all' || marks === 'strings';
}
