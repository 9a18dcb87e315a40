// Finds functions that were written twice. It relies on indentation to see where a function ends, because a parser takes several seconds.

/** The first line of a function, a method or a constant with an arrow function. */
const HEAD = /^(?<indent> *)(?:(?:export|async|static|protected|override|function\*?|const) )*\*?(?!constructor)(?<name>[#\w]+)(?: = (?:async )?)?(?:<.*?>)?\((?<parameters>.*)\)/;
/** The body: a block up to the brace below the head, or an expression up to its semicolon. */
const BODY = String.raw`[^\n;]*?(?: \{\n(?<block>[^]*?)\n\k<indent>\}| =>(?<=const [^\n]*)\s(?!\{)(?<expression>[^;]*);$)`;
/** The lookahead also finds functions inside of functions. */
const FUNCTION = new RegExp(`^(?=${HEAD.source}${BODY})`, 'gm');

const VARIABLES = /\b(?:const|let) .*?(?:[=;]| of )|\([\w, ]*\) =>/g;
/** A string, a name with the dot before it, or an operator. Braces, semicolons and `return` only tell a block from an expression. */
const TOKEN = /'[^'\n]*'|\.{3}|(?!return\b)(?:\.#?|#|\b)[\w$]+|[=!<>&|?]+|[^\s\w{};]/g;

/** Short bodies, such as `JSON.stringify([a, b])`, are equal by chance. That is less likely if they contain a condition. */
function isLongEnough(tokens) {
  return tokens.length >= (tokens.includes('&&') || tokens.includes('||') ? 7 : 10);
}

/** Returns the tokens of a body, with numbers in place of its parameters and variables. So neither layout nor new names hide a copy. */
function normalise(parameters, body) {
  const locals = new Set([parameters, ...(body.match(VARIABLES) ?? [])].join().match(/\b[a-z_]\w*/g));
  const tokens = body.match(TOKEN) ?? [];
  const inOrderOfUse = [...new Set(tokens.filter((token) => locals.has(token)))];
  return tokens.map((token) => (locals.has(token) ? `$${inOrderOfUse.indexOf(token)}` : token));
}

/** Returns each group of functions with the same body, as `path: name = path: name`. The code must have no comments. */
export function findCopies(files) {
  const functions = files.flatMap(({ path, code }) =>
    Array.from(code.matchAll(FUNCTION), ({ groups }) => ({ place: `${path}: ${groups.name}`, tokens: normalise(groups.parameters, groups.block ?? groups.expression) })),
  );
  const byBody = Map.groupBy(functions.filter(({ tokens }) => isLongEnough(tokens)), ({ tokens }) => tokens.join(' '));
  return [...byBody.values()].filter((group) => group.length > 1).map((group) => group.map(({ place }) => place).sort().join(' = '));
}
