// Tells an expression of a program from a secret. `secretKey = config.key;` is code, but
// `secret_key = tiger.lily` may be a line of a settings file. So a value needs the form of an
// expression, and a sign of code in it or around it. In doubt it is a secret.
import { credentialName } from './names.js';
import type { Context } from './rule.js';

const KEYWORD =
  /^(?:await|new|async|function|typeof|lambda|null|nil|None|undefined|[tT]rue|[fF]alse|string|String|str|bytes|number|boolean|Buffer|Uint8Array|CryptoKey|unknown|any)(?:[)\],;|]|$)/;
/** Results of `typeof`. */
const TYPE_NAME = /^(?:string|number|boolean|function|object|undefined)$/;
/** A variable of a shell or a template, without a default. */
const VARIABLE = /^\$(?:[A-Z][A-Z_]*|\{[A-Za-z_][\w.]*\}?|\{\{)$/;
/** Names with dots between them, then nothing or the start of arguments, an index or a type. */
const EXPRESSION =
  /^[!(*&]{0,3}(?<path>[A-Za-z_$][\w$]*(?:(?:[?!]?\.|->|::)#?[A-Za-z_$][\w$]*)*)(?<rest>[([<):].*)?$/;
const STRING = /(["'`])(.*?)(?:\1|$)/g;
/** Digits that are part of a usual name, and small numbers. */
const USUAL_DIGITS = /(?:sha|base|utf|md|u?int|aes|ed|x)\d{1,5}|\b\d{1,3}\b/gi;

/** Text before the name that only a program has. */
const DECLARATION = /(?:\b(?:const|let|var|val|final|readonly)[ \t]+|\b(?:this|self)\.#?)\w{0,64}$/;
/** A comparison or `+=`. In a shell, `$NAME == word` compares with a string. */
const OPERATOR = /\s(?:===?|\+=)\s+$/;
const SHELL_NAME = /\$\{?\w{0,64}$/;
/** Text after an expression in a program. */
const CONTINUATION = /^[)\]]*(?:;[ \t]*(?:\r?\n|$)| (?:[{?]|&&|\|\||as )|\)[ ;:,])/;
const LIST_CONTINUATION = /^[)\]]*(?:,| \})/;
/** Objects from which programs take their settings. */
const RECEIVER =
  /^(?:this|self|os|process|env|req|request|ctx|config|cfg|conf|settings|options|opts|args|params|props|data|var)\W/;
/** A call of a function whose name has several words. */
const CALL = /^[\w$.]*[a-z](?:_[a-z]|[A-Z])[a-z]\w*\(/;

/** Whether the value after the name of a credential is code, and so has no secret. */
export function isCode(value: string, context: Context): boolean {
  if (context.isQuoted) return OPERATOR.test(context.match) && TYPE_NAME.test(value);
  if (KEYWORD.test(value) || VARIABLE.test(value)) return true;

  const { path, rest = '' } = EXPRESSION.exec(value)?.groups ?? {};
  if (path === undefined || !hasOnlyNames(rest)) return false;
  if (DECLARATION.test(context.before.slice(-80))) return true;
  if (/\d/.test((path + rest).replace(USUAL_DIGITS, ''))) return false;
  return hasSignOfCode(value, context);
}

/** Whether all strings in arguments are names, as in `env["SECRET_KEY"]`. */
function hasOnlyNames(source: string): boolean {
  return Array.from(source.matchAll(STRING)).every(
    ([, , text = '']) =>
      /^[A-Z]+(?:_[A-Z]+)+$/.test(text) ||
      (/^[A-Za-z_.-]+$/.test(text) && credentialName(text) !== undefined),
  );
}

function hasSignOfCode(value: string, { match, before, after }: Context): boolean {
  if (OPERATOR.test(match)) return !SHELL_NAME.test(before.slice(-80));
  // Without spaces, a semicolon separates the parts of a connection string.
  const isSpaced = /\s$/.test(match);
  if (isSpaced && CONTINUATION.test(after)) return true;

  // A single word before a comma may be part of a sentence.
  if (/^[\w$]+$/.test(value)) return false;
  if (RECEIVER.test(value) || CALL.test(value)) return true;
  return isSpaced && LIST_CONTINUATION.test(after);
}
