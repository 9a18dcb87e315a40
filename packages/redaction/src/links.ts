// What can stand between the name of a credential and its value. All patterns here are sticky, and
// are tried where the name ends. A lookbehind is costly, so it comes after a cheap lookahead.
import { anyOf } from './text.js';

const { raw } = String;

/** What can close a name: quotes, a bracket, or emphasis. */
const CLOSERS = /(?:["'`”’»][\])]?|\*{1,2}|<\/\w{1,6}>){0,3}/.source;
/** `=`, `?=`, `=>`, `===`, `!=`, `:`, `:=` and the like. */
const SIGN = anyOf(/[?|+]{0,2}={1,3}[>~]?|!==?|:{1,3}=?|：/);
/** The end of emphasis, or a line continuation. */
const MARKUP = /(?:\*{1,2}|<\/\w{1,6}>|\\)\s+/;
const YAML_ANCHOR_OR_TAG = /[&!]!?[a-z_]{1,32} (?=[^\s=])/;
/** PHP's `var_dump`, and calls that only convert a string. */
const WRAPPER =
  /\s{0,40}string\(\d+\) |(?:Buffer\.from|\[\]byte|bytes|\w{0,6}[sS]tr(?:ing)?)\((?=["'])/;
/** A value on the next line is a string, but no key or docstring, or a word that stands alone. */
const STRING_BELOW = /["'](?!""|.{0,64}["']:)/.source;
const WORD_BELOW = /(?![A-Z\d_]{1,64}=[^=\s])[^\s:]+(?<![,;{(])(?!.)/.source;
/** The lookbehind asks for indentation after a colon, since YAML has no value without it. */
const NEXT_LINE = raw`[ \t]{0,8}\r?\n\s{0,64}(?=${STRING_BELOW}|${WORD_BELOW})(?<!:\s{0,8}\n)`;
const ASSIGNMENT = new RegExp(
  raw`${CLOSERS}[ \t]*(?!::)${SIGN}(?:${NEXT_LINE}|[ \t]*)${anyOf(MARKUP, YAML_ANCHOR_OR_TAG, WRAPPER)}?`,
);

/** `- name: DB_PASSWORD`, and then `value:`, perhaps after a line number. */
const NEXT_MEMBER =
  /["']?,?[\s\d→+]{1,64}["']?(?:[vV]alue|val|[dD]efault|content)["']? {0,9}[:=] {0,9}/;
/** The same in the shorthand of the AWS CLI: `ParameterKey=DBPassword,ParameterValue=…`. */
const NEXT_PARAMETER = /,(?:Parameter)?Value=/;
/** `env.SECRET || '…'`. */
const FALLBACK = /(?:["'][\])])?\s{0,40}(?:\|\||\?\?|\?:|(?<=\) )or)\s{0,40}(?=["']|`[^$])/;
/** `setPassword('…')`. */
const SETTER = /\(\s{0,40}(?=["'`])(?<=(?:set|with|use|update|change)\w{1,40}\(\s*)/;
/** `getByLabel('Password').fill('…')`. */
const TYPED_TEXT =
  /[^\n()]{0,40}?["'/][i }]{0,3}\)\s{0,40}\.(?:fill|type|send_?[kK]eys|setValue|pressSequentially)\((?=["'`])/;
/** `getenv('SECRET', '…')`. */
const SECOND_ARGUMENT =
  /["'\]]{1,3},\s{0,40}(?=["'])(?<=(?:define|fill|type|[gs]etenv|Variable|environ\.get|env|fetch)\(.{1,68}\s*)/;
/** SQL's `PASSWORD '…'` and `IDENTIFIED BY '…'`, and PowerShell's secure strings. */
const STATEMENT =
  /(?:(?<=PASSWORD|[pP]assword|SecureString)(?: is| -String)?|(?: (?:WITH|with) \w{1,40})? (?:BY|by))[ (]{1,9}(?=["'][^\s"'])/;
/** A sentence can give a PIN, or a phrase of four words with hyphens. */
const SENTENCE = / is (?=\d{4,12}\b(?<=(?:PIN|pin|code) is \d+)|[a-z]{2,32}(?:-[a-z]{2,32}){3})/;

/** A flag, a directive of Redis or Docker, and the `password` of a `.netrc` file. */
const TAKES_ARGUMENT = anyOf(
  /(?<![\w-])--?[\w.-]{1,80}|requirepass|masterauth|ENV \w{1,64}/,
  /login[ \t]{1,40}\S{1,128}\s{1,40}password/,
);
/** A comma in a list of strings, or spaces. In help text, several spaces lead to a description. */
const SPACE = /["'],\s{0,40}(?=["'])|[ \t]{3,40}(?![\sA-Za-z][a-z]* [a-z]|\s)|[ \t]{1,2}(?!\s)/
  .source;
const ARGUMENT = new RegExp(
  raw`(?=["' \t])(?<=${TAKES_ARGUMENT})(?:${SPACE})(?:\\\r?\n\s{0,40})?(?!["']?-)`,
);

/** Matches up to the start of the value. */
export const LINK: Readonly<RegExp> = new RegExp(
  anyOf(
    NEXT_MEMBER,
    NEXT_PARAMETER,
    ASSIGNMENT,
    FALLBACK,
    SETTER,
    TYPED_TEXT,
    SECOND_ARGUMENT,
    STATEMENT,
    SENTENCE,
    ARGUMENT,
  ),
  'y',
);

/** The `[=:]` of AEP-0003 §9.4a, but not a comparison. A quoted name needs a quoted value. */
const REQUIRED_SIGN = /\s*[=:](?![=>~]+\s)|["']\s*[=:] ?["']/.source;
export const REQUIRED_LINK: Readonly<RegExp> = new RegExp(
  raw`(?=${REQUIRED_SIGN})["']?\s*${SIGN}\s*(?:${MARKUP.source})?`,
  'y',
);

/** The scheme of an `Authorization` header, which is kept. */
export const SCHEME: Readonly<RegExp> =
  /["'`]?(?:basic|bearer|token|digest|[a-z][\w-]{1,30}(?= +\S{8})) +/iy;

// The remaining patterns match the value too, as their group `value`.

/** All of a line that is one assignment, unless the value is quoted whole, or goes on below. */
export const WHOLE_LINE: Readonly<RegExp> =
  /=(?<=^(?:export )?[\w.-]{1,128}=)(?!(["'`])(?:\1\1(?!.*\1{3})|.*\1$))(?<value>[^\s\0]+)$/dmy;

/** The words of a passphrase, or the four groups of an app password. */
const WORDS = /(?<=(?:phrase|mnemonic) ?[=:] ?)(?!await)[a-z]+(?: [a-z]+){1,30}/.source;
const GROUPS = /[a-z]{4}(?: [a-z]{4}){3}/.source;
export const PHRASE: Readonly<RegExp> = new RegExp(` ?[=:] ?(?<value>${WORDS}|${GROUPS})$`, 'dimy');

/** The second of exactly two strings in brackets, as in `['password', '…']`. */
export const PAIRED: Readonly<RegExp> =
  /["'],(?<=[[(]\s{0,40}["'][\w.-]{1,128}["'],)\s{0,40}(["'])(?<value>(?:(?!\1)[^\\\n]|\\.){1,999})\1,?\s{0,40}[\])]/dy;

const IN_TAG = /(?=["' <>])(?<=<(?!label)(?:key>)?[^<>/\n]{1,100})/.source;
/** In a property list, the value is the next element. */
const END_OF_TAG = /(?:["' ][^<>]{0,99}|<\/key>\s{0,40}<string)?>/.source;
/** The content of an XML element. */
export const ELEMENT: Readonly<RegExp> = new RegExp(
  raw`(?=${END_OF_TAG})${IN_TAG}${END_OF_TAG}(?<value>[^<]+)</`,
  'dy',
);

/** Quotes inside a list of pairs: `it's`, `UTF-8''kim` and `realm="a b"`. */
const INNER_QUOTES = /\b'{1,2}\b|(?<==)"(?! )[^"\n]{0,999}"/.source;
/** A header's list of pairs runs to the end of its line or string. */
export const PAIRS: Readonly<RegExp> = new RegExp(
  raw`["'\x60]?(?<value>[\w.*$%-]{1,128}=(?![=\s])(?:[^\n"'\x60]+|${INNER_QUOTES}){0,999})`,
  'dy',
);
