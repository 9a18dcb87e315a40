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
    const find: FindValues = (name) => tables.flatMap((table) => own(table, name) ?? []);
    const sandbox = chooseSandbox(find, situation);
    if (typeof sandbox === 'string') return { refusal: sandbox };

    const restored = situation.isResume ? readEarlier(situation).settings : undefined;
    const findAll: FindValues = (name) => find(name).concat(own(restored, name) ?? []);
    const policies = [...findAll('approval_policy'), ...findTrustLevels(find, situation)];
    const isStrict = policies.some((policy) => policy === 'untrusted' || isObject(policy));
    if (isStrict && policies.includes('never')) {
      return { refusal: 'its approval_policy may be "never". Remove that from its config.toml.' };
    }
    const asksModel = findAll('approvals_reviewer').some((reviewer) => reviewer !== 'user');
    const args = [
      ...sandbox,
      ...(isStrict ? [] : ['--ask-for-approval', 'on-request']),
      ...(asksModel ? ['--config', 'approvals_reviewer=user'] : []),
    ];
    return { args, variables: listVariables(find) };
  },
};

/** In an `untrusted` project, the approval policy also defaults to `untrusted`. */
function findTrustLevels(find: FindValues, { project, folders }: StartSituation) {
  return find('projects').flatMap((table) =>
    [project, ...folders].map((folder) => ownString(own(table, folder), 'trust_level')),
  );
}

/** Returns the sandbox arguments, or a string with the reason for refusing. */
function chooseSandbox(find: FindValues, situation: StartSituation): readonly string[] | string {
  const { isResume } = situation;
  const earlier = readEarlier(situation);
  if (isResume && earlier.settings === undefined) {
    return "its transcript doesn't say which sandbox this session had. Resume it at your computer.";
  }
  const profiles = find('default_permissions');
  const modes = find('sandbox_mode');
  const isUnsandboxed = modes.includes(FULL_ACCESS) || (isResume && earlier.isUnsandboxed);
  if (profiles.length > 0 || earlier.profile?.startsWith(':') === false) {
    if (isUnsandboxed || profiles.includes(`:${FULL_ACCESS}`)) {
      return `it would run without a sandbox, and forcing one would replace your permission profile. Start a new session, without ${FULL_ACCESS} in its config.toml.`;
    }
    return isResume ? [] : checkProfile(profiles, earlier);
  }
  if (!isUnsandboxed) return !isResume && earlier.isReadOnly ? ['--sandbox', 'read-only'] : [];
  return ['--sandbox', chooseMode(modes, earlier)];
}

type Earlier = ReturnType<typeof readEarlier>;

function chooseMode(modes: readonly unknown[], { isReadOnly }: Earlier): string {
  return isReadOnly || modes.includes('read-only') ? 'read-only' : 'workspace-write';
}

function checkProfile(profiles: readonly unknown[], { profile, isReadOnly }: Earlier): [] | string {
  const wasChosen = isReadOnly || profile?.startsWith(':') === false;
  if (!wasChosen || profiles.includes(profile)) return [];
  return 'you last ran it here with another sandbox than default_permissions in its config.toml. Change that setting, or use it here once with its defaults.';
}

function readEarlier({ earlier }: StartSituation) {
  const payloads = earlier.map((line) => own(line, 'payload'));
  const settings = own(payloads.at(-1), 'thread_settings') ?? payloads.at(-1);
  const typeOf = (table: unknown, name: string) => ownString(own(table, name), 'type');
  const type = typeOf(settings, 'permission_profile') ?? typeOf(settings, 'sandbox_policy') ?? '';
  return {
    settings,
    profile: ownString(own(settings, 'active_permission_profile'), 'id'),
    isUnsandboxed: !['managed', 'read-only', 'workspace-write'].includes(type),
    isReadOnly: payloads.some((each) => typeOf(each, 'sandbox_policy') === 'read-only'),
  };
}

function listVariables(find: FindValues): string[] {
  const valuesOf = (table: unknown) => (isObject(table) ? Object.values(table) : []);
  const services = [...find('model_providers'), ...find('mcp_servers')].flatMap(valuesOf);
  const named = services.flatMap((service) => [
    own(service, 'env_key'),
    own(service, 'bearer_token_env_var'),
    ...elementsOf(own(service, 'env_vars')),
    ...valuesOf(own(service, 'env_http_headers')),
  ]);
  const cloud = JSON.stringify(find('model_provider')).includes('bedrock') ? ['AWS_*'] : [];
  return ['CODEX_*', 'OPENAI_*', ...cloud, ...named.filter((name) => typeof name === 'string')];
}
