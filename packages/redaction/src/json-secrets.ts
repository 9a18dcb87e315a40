// Decides which JSON values are secret, based on their keys and siblings.
import { classifyCredentialName, isNestedSecret, isVagueSecret } from './names.js';
import type { Span } from './rule.js';

/** A value in a JSON text. */
export interface JsonPart extends Span {
  /** `strings` is a list that contains only strings. */
  readonly kind: 'object' | 'list' | 'strings' | 'string' | 'other';
  /** The name, if the value is a member. */
  readonly name: string;
  /** The decoded string, or the source of a number, boolean or null. */
  readonly text: string;
  /** The members of an object, or the items of a list. */
  readonly parts?: readonly JsonPart[];
}

/** Members of a pair such as `{ "name": "DB_PASSWORD", "value": "…" }`. */
const PAIR_NAME = /^(?:name|key|variable|env|id|field|header|param)$/i;
const PAIR_VALUE = /^(?:value|val|content|default|secretValue|SecretString)$/i;
/** The keys that browser tools use for a form field, and for the text typed into it. */
const FIELD_NAME = /^(?:element|selector|locator|label|placeholder|target|field|name)$/i;
const MAX_FIELD_LABEL_CHARS = 200;
const FIELD_TEXT = /^(?:text|value)$/i;
const SECRET_FIELD = /pass(?:word|wd|code|phrase)|\bpwd\b|secret|api[-_ ]?key|\b(?:pin|otp)\b/i;
/** Private members of a JSON Web Key (RFC 7518 §6). */
const WEB_KEY = /^(?:[dpqk]|d[pq]|qi|oth)$/;
const KUBERNETES_DATA = /^(?:data|stringData)$/;
const FLAG_OR_HEADER = /^-|^(?:proxy-)?authorization$|^(?:set-)?cookie$|^x-/i;
/** Flags that Terraform, GitLab and others use to mark a sibling `value` as secret. */
const SECRET_FLAG = /^(?:is_?)?(?:sensitive|secret|secured?|masked)$/i;
const ENVIRONMENT = /^env(?:ironment)?$/i;

/** Returns the values in an object that are secret because of their name or of other members. */
export function secretMembers(members: readonly JsonPart[]): readonly JsonPart[] {
  const strings = members.filter(({ kind }) => kind === 'string');
  const has = (name: string): boolean => strings.some((member) => member.name === name);
  const isWebKey = has('kty');
  const isKubernetesSecret = strings.some(({ name, text }) => name === 'kind' && text === 'Secret');
  const isAzureStorageKey = has('keyName') && has('permissions');
  const isMarked = members.some(
    ({ name, text }) => (text === 'true' && SECRET_FLAG.test(name)) || text === 'SecureString',
  );
  const isPair =
    isAzureStorageKey ||
    strings.some(({ name, text }) => PAIR_NAME.test(name) && isUnambiguousName(text));
  const isField = strings.some(
    ({ name, text }) =>
      FIELD_NAME.test(name) && text.length <= MAX_FIELD_LABEL_CHARS && SECRET_FIELD.test(text),
  );

  const isSecret = (member: JsonPart): boolean => {
    const { name, kind } = member;
    if (isMarked && PAIR_VALUE.test(name)) return true;
    if (isPair && kind === 'string' && PAIR_VALUE.test(name)) return true;
    if (isField && kind === 'string' && FIELD_TEXT.test(name)) return true;
    if (isWebKey && WEB_KEY.test(name)) return true;
    if (isKubernetesSecret && KUBERNETES_DATA.test(name)) return true;
    return isSecretByName(member);
  };
  return members.flatMap((member) => {
    if (isEmpty(member)) return [];
    return isSecret(member) ? member : secretsInside(member);
  });
}

/** Returns the values in an object or list that its key marks as secret. */
function secretsInside(member: JsonPart): readonly JsonPart[] {
  const { name, kind, parts } = member;
  if (parts === undefined) return [];
  if (kind !== 'object' && ENVIRONMENT.test(name)) return parts.flatMap(variableSecret);
  if (!holdsSecrets(name)) return [];
  // A list of strings is redacted whole, so a stray number or null must not exempt its strings.
  const isListOfValues = kind === 'list' && isUnambiguousName(name);
  const values = isListOfValues ? parts.filter((part) => part.kind === 'string') : [];
  return [...values.filter((part) => !isEmpty(part)), ...nestedSecrets(name, '', parts)];
}

/** A name with a slash is a path, such as `node_modules/jsonwebtoken`. */
function holdsSecrets(name: string): boolean {
  return (isUnambiguousName(name) || /tokens$/i.test(name)) && !name.includes('/');
}

function nestedSecrets(parent: string, listName: string, parts: readonly JsonPart[]): JsonPart[] {
  return parts.flatMap((part) => {
    const name = part.name === '' ? listName : part.name;
    if (part.parts === undefined) {
      const isString = part.kind === 'string' && !isEmpty(part);
      return isString && isNestedSecret(parent, name, part.text) ? part : [];
    }
    // A member with a credential name was already searched when its parent was read.
    return holdsSecrets(part.name) ? [] : nestedSecrets(parent, name, part.parts);
  });
}

/** Returns the whole value of a `NAME=value with spaces` item, if it has a credential name. */
function variableSecret(item: JsonPart): JsonPart[] {
  const [, name = ''] = /^(\w+)=\S+\s/.exec(item.text) ?? [];
  if (!isUnambiguousName(name)) return [];
  // Escapes make the name's length in the source uncertain.
  const hasEscapes = item.end - item.start - 2 !== item.text.length;
  return [hasEscapes ? item : { ...item, start: item.start + name.length + 1 }];
}

/** Returns the list items that follow a secret flag or header name. */
export function secretItems(items: readonly JsonPart[]): readonly JsonPart[] {
  return items.filter(({ kind, text }, index) => {
    const before = items[index - 1];
    if (kind !== 'string' || before?.kind !== 'string' || text.startsWith('-')) return false;
    return FLAG_OR_HEADER.test(before.text) && isUnambiguousName(before.text);
  });
}

/** Whether a value is `null`, `""`, `[]` or `{}`, which hide nothing. */
function isEmpty({ kind, text, start, end }: JsonPart): boolean {
  return kind === 'other' ? text === 'null' : end - start === 2;
}

function isSecretByName({ name, kind, text }: JsonPart): boolean {
  switch (classifyCredentialName(name)) {
    case 'all':
      return true;
    case 'strings':
      // A number under `eos_token` is an id.
      return kind === 'string' || kind === 'strings' || (/^\d{4}/.test(text) && /pass/i.test(name));
    case 'vague':
      return text !== '' && isVagueSecret(name, text, { assigned: kind === 'string' });
    case undefined:
      return false;
  }
}

/** Whether a name always means a credential, such as `password` but not `key`. */
function isUnambiguousName(name: string): boolean {
  const nameKind = classifyCredentialName(name);
  return nameKind === 'all' || nameKind === 'strings';
}
