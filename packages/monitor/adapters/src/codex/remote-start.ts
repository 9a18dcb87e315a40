// `--sandbox` replaces a permission profile, so it's only passed where there is none. Without it,
// a resumed session gets the sandbox and the reviewer that it last had.
import { own, ownString, type RemoteStart, type StartSituation } from '@aepkit/adapter-kit';
import { elementsOf, isObject } from '@aepkit/utils';

const FULL_ACCESS = 'danger-full-access';

/** A setting's values in all files. Which one wins depends on whether Codex trusts the project. */
type FindValues = (name: string) => readonly unknown[];

export const remote: RemoteStart = {
  projectSettings: ['config.toml', 'hooks.json', 'hooks', 'rules', 'agents'].map(
    (name) => `.codex/${name}`,
  ),
  limitingFlags:
    /(?<!\S)(?:(?:--profile|-p)(?![^\s=])|(?:--config|-c)[ =]?(?:approval_policy|permissions|projects|sandbox_workspace_write|shell_environment_policy|web_search)\b)/,
  files: ({ account, folders }) => [
    '/etc/codex/config.toml',
    `${account}/config.toml`,
    ...folders.map((folder) => `${folder}/.codex/config.toml`),
    '/etc/codex/managed_config.toml',
  ],
  transcriptMarks: ['"type":"turn_context"', '"type":"thread_settings_applied"'],
  plan(situation) {
    const tables = situation.layers.flatMap(({ settings }) => [
      settings,
      own(own(settings, 'profiles'), ownString(settings, 'profile') ?? ''),
    ]);
    const lookUp: FindValues = (name) => tables.flatMap((table) => own(table, name) ?? []);
    const sandbox = chooseSandbox(lookUp, situation);
    if (typeof sandbox === 'string') return { refusal: sandbox };

    const lastSettings = situation.isResume ? readPreviousSandbox(situation).settings : undefined;
    const findAll: FindValues = (name) => lookUp(name).concat(own(lastSettings, name) ?? []);
    const policies = [...findAll('approval_policy'), ...findTrustLevels(lookUp, situation)];
    const isStrict = policies.some((policy) => policy === 'untrusted' || isObject(policy));
    if (isStrict && policies.includes('never')) {
      return { refusal: 'its approval_policy may be "never". Remove that from its config.toml.' };
    }
    const hasModelReviewer = findAll('approvals_reviewer').some((reviewer) => reviewer !== 'user');
    const args = [
      ...sandbox,
      ...(isStrict ? [] : ['--ask-for-approval', 'on-request']),
      ...(hasModelReviewer ? ['--config', 'approvals_reviewer=user'] : []),
    ];
    return { args, variables: listVariables(lookUp) };
  },
};

/** In an `untrusted` project, the approval policy also defaults to `untrusted`. */
function findTrustLevels(lookUp: FindValues, { project, folders }: StartSituation) {
  return lookUp('projects').flatMap((table) =>
    [project, ...folders].map((folder) => ownString(own(table, folder), 'trust_level')),
  );
}

/** Returns the sandbox arguments, or a string with the reason for refusing. */
function chooseSandbox(lookUp: FindValues, situation: StartSituation): readonly string[] | string {
  const { isResume } = situation;
  const previous = readPreviousSandbox(situation);
  if (isResume && previous.settings === undefined) {
    return "its transcript doesn't say which sandbox this session had. Resume it at your computer.";
  }
  const profiles = lookUp('default_permissions');
  const modes = lookUp('sandbox_mode');
  const isUnsandboxed = modes.includes(FULL_ACCESS) || (isResume && previous.isUnsandboxed);
  if (profiles.length > 0 || previous.profile?.startsWith(':') === false) {
    if (isUnsandboxed || profiles.includes(`:${FULL_ACCESS}`)) {
      return `it would run without a sandbox, and forcing one would replace your permission profile. Start a new session, without ${FULL_ACCESS} in its config.toml.`;
    }
    return isResume ? [] : checkProfile(profiles, previous);
  }
  if (!isUnsandboxed) return !isResume && previous.isReadOnly ? ['--sandbox', 'read-only'] : [];
  return ['--sandbox', chooseMode(modes, previous)];
}

type PreviousSandbox = ReturnType<typeof readPreviousSandbox>;

function chooseMode(modes: readonly unknown[], { isReadOnly }: PreviousSandbox): string {
  return isReadOnly || modes.includes('read-only') ? 'read-only' : 'workspace-write';
}

function checkProfile(
  profiles: readonly unknown[],
  { profile, isReadOnly }: PreviousSandbox,
): [] | string {
  const wasChosen = isReadOnly || profile?.startsWith(':') === false;
  if (!wasChosen || profiles.includes(profile)) return [];
  return 'you last ran it here with another sandbox than default_permissions in its config.toml. Change that setting, or use it here once with its defaults.';
}

function readPreviousSandbox({ earlier }: StartSituation) {
  const payloads = earlier.map((line) => own(line, 'payload'));
  const settings = own(payloads.at(-1), 'thread_settings') ?? payloads.at(-1);
  const typeOf = (table: unknown, name: string) => ownString(own(table, name), 'type');
  const type = typeOf(settings, 'permission_profile') ?? typeOf(settings, 'sandbox_policy') ?? '';
  return {
    settings,
    profile: ownString(own(settings, 'active_permission_profile'), 'id'),
    isUnsandboxed: !['managed', 'read-only', 'workspace-write'].includes(type),
    isReadOnly: payloads.some((payload) => typeOf(payload, 'sandbox_policy') === 'read-only'),
  };
}

function listVariables(lookUp: FindValues): string[] {
  const valuesOf = (table: unknown) => (isObject(table) ? Object.values(table) : []);
  const services = [...lookUp('model_providers'), ...lookUp('mcp_servers')].flatMap(valuesOf);
  const references = services.flatMap((service) => [
    own(service, 'env_key'),
    own(service, 'bearer_token_env_var'),
    ...elementsOf(own(service, 'env_vars')),
    ...valuesOf(own(service, 'env_http_headers')),
  ]);
  const providerEnv = JSON.stringify(lookUp('model_provider')).includes('bedrock') ? ['AWS_*'] : [];
  return [
    'CODEX_*',
    'OPENAI_*',
    ...providerEnv,
    ...references.filter((name) => typeof name === 'string'),
  ];
}
