import { readdirSync } from 'node:fs';

/** The first word of each adapter's folder: `claude` for `claude-code`. */
const NAMES = readdirSync(new URL('../../../packages/monitor/adapters/src/', import.meta.url))
  .filter((name) => name !== 'kit' && !name.endsWith('.ts'))
  .map((folder) => folder.split('-')[0]);
/** Names that are ordinary words, too, and the forms in which they certainly mean the agent. */
const AMBIGUOUS = {
  pi: /^pi$|\.pi[./]|(?:hooks|install|--agent|--from)[ /]pi\b/,
};
/** Names for people that are not the first word of a folder. */
const TITLES = /\bKilo\b/;
const PLAIN_NAMES = NAMES.filter((name) => !Object.hasOwn(AMBIGUOUS, name));

/** Returns the name of an agent in a string or an identifier, such as `isCodex`. */
function findName(text) {
  const split = text.replace(/(?<=[a-z])(?=[A-Z])/g, ' ');
  const words = `${text} ${split}`.toLowerCase().split(/[^a-z]+/);
  return PLAIN_NAMES.find((name) => words.includes(name));
}

/** Returns the name of an agent in a string. */
function findNameInString(text) {
  const ambiguous = Object.keys(AMBIGUOUS).find((name) => AMBIGUOUS[name].test(text));
  return findName(text) ?? ambiguous ?? TITLES.exec(text)?.[0];
}

/**
 * The rule `aepkit/no-agent-names`: the code of an app or a plugin names no agent, so that a new
 * adapter needs no change there. Comments may.
 */
export const agentRule = {
  meta: {
    type: 'problem',
    schema: [],
    messages: {
      name: 'Do not name {{name}} here. Let its adapter declare what differs. For an example in a text, use EXAMPLE_AGENT of @aepkit/agents/example',
    },
  },
  create({ report }) {
    const check = (node, name) => {
      if (name !== undefined) report({ node, messageId: 'name', data: { name } });
    };
    return {
      'Literal, JSXText': (node) => check(node, findNameInString(String(node.value))),
      TemplateElement: (node) => check(node, findNameInString(node.value.cooked ?? '')),
      Identifier: (node) => check(node, findName(node.name)),
    };
  },
};
