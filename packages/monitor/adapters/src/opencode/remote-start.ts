// OpenCode allows everything by default. No flag changes that, and its background service doesn't
// see our environment, so we only start it if the user's own settings make it ask.
import { own, ownString, type RemoteStart, type StartSituation } from '@aepkit/adapter-kit';
import { elementsOf, isObject } from '@aepkit/utils';

const FILES = ['opencode.json', 'opencode.jsonc'];
const FOLDERS = ['agent', 'command', 'mode', 'plugin', 'tool'].flatMap((singular) => [
  singular,
  `${singular}s`,
]);
/** The actions it must ask about, under their names in versions 1 and 2. */
const ACTIONS = [['bash', 'shell'], ['edit']];
const OVERRIDE = /^OPENCODE_(?:PERMISSION|\w*CONFIG_CONTENT|\w*PROJECT_(?:CONFIG|DISABLE))$/;
const SUGGESTED_PERMISSIONS = '"permission": { "edit": "ask", "bash": { "*": "ask" } }';

/** OpenCode enables these providers whenever it finds an API key. Others must be configured. */
const MODEL_VENDORS = [
  ...['ANTHROPIC', 'OPENAI', 'OPENROUTER', 'GEMINI', 'GOOGLE_GENERATIVE_AI', 'XAI', 'GROQ'],
  ...['MISTRAL', 'DEEPSEEK', 'CEREBRAS', 'TOGETHER', 'FIREWORKS', 'MOONSHOT', 'MINIMAX', 'ZHIPU'],
];
const PROVIDERS = Object.entries({
  'amazon-bedrock': ['AWS_*'],
  'google-vertex': ['GOOGLE_*', 'VERTEX_*'],
  azure: ['AZURE_*'],
  cloudflare: ['CLOUDFLARE_*'],
});

export const remote: RemoteStart = {
  projectSettings: [
    ...FILES,
    ...['tui.json', 'tui.jsonc'],
    ...[...FILES, 'tui.json', 'tui.jsonc', 'cli.json', 'package.json', ...FOLDERS].map(
      (name) => `.opencode/${name}`,
    ),
  ],
  limitingFlags: /(?<!\S)--(?:agent|pure)(?![^\s=])/,
  files({ account, folders, env }) {
    const inFolder = (folder: string) => FILES.map((name) => `${folder}/${name}`);
    const dotFolders = folders.map((folder) => `${folder}/.opencode`);
    return [
      `${account}/cli.json`,
      ...inFolder(account).concat(env.OPENCODE_CONFIG ?? []),
      ...folders
        .concat(dotFolders, env.OPENCODE_CONFIG_DIR ?? [], '/etc/opencode')
        .flatMap(inFolder),
    ];
  },
  plan(situation) {
    const refusal = findRefusal(situation);
    return refusal === undefined ? { args: [], variables: listVariables(situation) } : { refusal };
  },
};

/** The two versions merge files differently, so one file has to ask, and none may allow. */
function findRefusal({ layers, account, env }: StartSituation): string | undefined {
  const override = Object.keys(env).find((name) => OVERRIDE.test(name));
  if (override !== undefined) {
    return `${override} can override its permissions. Restart the collector without that variable.`;
  }
  const permissiveLayer = layers.find(({ settings }) => skipsPrompts(settings));
  if (permissiveLayer !== undefined) {
    return `${permissiveLayer.file} lets it edit files or run any command without asking. Make it ask there.`;
  }
  const configs = layers.map(({ settings }) => settings);
  if (ACTIONS.every((names) => asksByDefault(configs, names))) return undefined;
  return `it doesn't ask for permission by default. Add ${SUGGESTED_PERMISSIONS} to ${account}/opencode.json.`;
}

function skipsPrompts(settings: unknown): boolean {
  const agents = ['agent', 'agents', 'mode'].flatMap((name) => entriesOf(own(settings, name)));
  const tables = [settings, ...agents.map(([, agent]) => agent)];
  return (
    own(own(settings, 'session'), 'permissions') === 'autoaccept' ||
    tables.some((table) => ACTIONS.some((names) => findDefaultEffect(table, names) === 'allow'))
  );
}

/** In version 1, a table of patterns replaces a plain `"ask"` from an earlier file. */
function asksByDefault(configs: readonly unknown[], names: readonly string[]): boolean {
  const ruleOf = (settings: unknown) => own(own(settings, 'permission'), names[0] ?? '');
  const index = configs.findLastIndex((each) =>
    /^(?:ask|deny)$/.test(findDefaultEffect(each, names) ?? ''),
  );
  const [rule, ...laterRules] = configs.slice(index).map(ruleOf);
  return index >= 0 && !(typeof rule === 'string' && laterRules.some(isObject));
}

/** Returns the effect of the last rule that covers every use of an action. */
function findDefaultEffect(table: unknown, names: readonly string[]): string | undefined {
  const expand = (value: unknown) => entriesOf(typeof value === 'string' ? { '*': value } : value);
  const v1Rules = expand(own(table, 'permission')).flatMap(([action, patterns]) =>
    expand(patterns).map(([resource, effect]) => ({ action, resource, effect })),
  );
  const rule = [...v1Rules, ...elementsOf(own(table, 'permissions'))].findLast(
    (each) =>
      ['*', ...names].includes(ownString(each, 'action') ?? '') &&
      /^\*+$/.test(ownString(each, 'resource') ?? ''),
  );
  return ownString(rule, 'effect');
}

function listVariables({ layers }: StartSituation): string[] {
  const providers = layers.flatMap(({ settings }) => [
    ...entriesOf(own(settings, 'provider') ?? own(settings, 'providers')),
    [ownString(settings, 'model')?.split('/')[0] ?? '', {}] as const,
  ]);
  const providerEnv = providers.flatMap(([id, provider]) => [
    `${id.toUpperCase().replaceAll('-', '_')}_API_KEY`,
    ...PROVIDERS.flatMap(([cloud, names]) => (id.startsWith(cloud) ? names : [])),
    ...elementsOf(own(provider, 'env')).filter((name) => typeof name === 'string'),
  ]);
  const references = JSON.stringify(layers).match(/(?<=\{env:)\w+/g) ?? [];
  return ['OPENCODE_*', ...MODEL_VENDORS.map((name) => `${name}_*`), ...providerEnv, ...references];
}

function entriesOf(table: unknown): readonly (readonly [name: string, value: unknown])[] {
  return isObject(table) ? Object.entries(table) : [];
}
