import { own, ownString, type RemoteStart, type StartSituation } from '@aepkit/adapter-kit';

const LOCAL_SETTINGS = '.claude/settings.local.json';
/** The modes that are stricter than `default`. */
const STRICT_MODES = new Map([
  // Without this setting, a model may approve commands during planning.
  ['plan', ['plan', '--settings', '{"useAutoModeDuringPlan":false}']],
  ['dontAsk', ['dontAsk']],
]);

const AGENT_VARIABLES = [
  ...['ANTHROPIC_*', 'CLAUDE_*', 'DISABLE_*', 'API_TIMEOUT_MS', 'MAX_THINKING_TOKENS'],
  ...['MCP_TIMEOUT', 'MCP_TOOL_TIMEOUT', 'BASH_DEFAULT_TIMEOUT_MS', 'BASH_MAX_TIMEOUT_MS'],
];
const GOOGLE_ENV = ['GOOGLE_*', 'GCLOUD_PROJECT', 'CLOUDSDK_*', 'CLOUD_ML_REGION', 'VERTEX_*'];
/** Keyed by the suffix of the `CLAUDE_CODE_USE_*` variable that enables each provider. */
const PROVIDERS = Object.entries({
  BEDROCK: ['AWS_*'],
  MANTLE: ['AWS_*'],
  ANTHROPIC_AWS: ['AWS_*'],
  VERTEX: GOOGLE_ENV,
  ANTHROPIC_GOOGLE_CLOUD: GOOGLE_ENV,
  FOUNDRY: ['AZURE_*'],
});

export const remote: RemoteStart = {
  projectSettings: [
    ...['.claude/settings.json', LOCAL_SETTINGS, '.mcp.json', '.claude/hooks'],
    // Their front matter can add hooks, and allow tools.
    ...['.claude/agents', '.claude/commands', '.claude/skills'],
  ],
  savedRules: { file: LOCAL_SETTINGS, list: ['permissions', 'allow'], isOffered },
  limitingFlags:
    /(?<!\S)--(?:settings|setting-sources(?!.user,project,local)|disallowed(?:T|-t)ools|tools|agent|restricted|safe-mode|strict-mcp-config)(?![^\s=])/,
  files: ({ account, project, folders }) => [
    `${account}/settings.json`,
    ...folders.flatMap((folder) => [`${folder}/.mcp.json`, `${folder}/.claude/settings.json`]),
    ...[project, ...folders].map((folder) => `${folder}/${LOCAL_SETTINGS}`),
  ],
  plan(situation) {
    const modes = situation.layers.flatMap(
      ({ settings }) => ownString(own(settings, 'permissions'), 'defaultMode') ?? [],
    );
    const mode = STRICT_MODES.get(modes.at(-1) ?? '') ?? ['default'];
    return { args: ['--permission-mode', ...mode], variables: listVariables(situation) };
  },
};

function listVariables({ layers, env }: StartSituation): string[] {
  const environments = [env, ...layers.map(({ settings }) => own(settings, 'env'))];
  const isEnabled = (name: string): boolean =>
    environments.some((vars) => /^"?(?:1|true|yes|on)/i.test(JSON.stringify(own(vars, name) ?? 0)));
  const providerEnv = PROVIDERS.flatMap(([name, names]) =>
    isEnabled(`CLAUDE_CODE_USE_${name}`) ? names : [],
  );
  const commands = layers.map(({ settings }) =>
    ['apiKeyHelper', 'mcpServers', 'hooks'].map((name) => own(settings, name)),
  );
  const references = JSON.stringify(commands).match(/(?<=\$\{?)\w+/g) ?? [];
  return [...AGENT_VARIABLES, ...providerEnv, ...references];
}

/** The dialog's rule can be wider than the one it reports: `Bash(python3 *)` for `python3 x.py`. */
function isOffered(rule: string, tool: string, subject: string): boolean {
  if (rule === tool) return /^(?:mcp__|WebSearch$)/.test(tool);
  const [, name, content = ''] = /^(\w+)\((?:domain:)?(.+?)(?:[ :]\*)?\)$/s.exec(rule) ?? [];
  if (name !== tool || content.includes('*')) return false;
  if (tool === 'WebFetch') return URL.parse(subject)?.hostname === content;
  const prefix = `${content.replaceAll(/\\([()\\])/g, '$1')} `;
  return [subject, ...subject.split(/[;&|\n]/)].some((command) =>
    `${command.trim()} `.startsWith(prefix),
  );
}
