import { type Coverage, type HookSettings, own } from '@aepkit/emitter/hooks';

/** The agent's name on every Event, and the vendor token of its own types. */
export const AGENT = 'codex';

/** Limits of what aepkit sees of Codex. Read by `@aepkit/agents`. */
export const coverage: Coverage = {
  recordedVersion: '0.171.0',
  partly: {
    outcomes: 'A command that has failed is marked only when its turn ends.',
    answers: 'To answer permission prompts in aepkit, install the hooks with --hold.',
  },
  missing: {},
};

/** How Codex runs hooks. Read by `@aepkit/agents`. */
export const hookSettings: HookSettings = {
  title: 'Codex',
  file: '.codex/hooks.json',
  folderVariable: 'CODEX_HOME',
  maxTimeoutsS: { SessionEnd: 3, Interrupt: 3 },
  // `PostCompact` reports the same compaction.
  optionalHooks: ['PreCompact'],
  acceptsNull: true,
  switchFiles: ({ folder, project }) => [
    '/etc/codex/config.toml',
    `${folder}/config.toml`,
    ...(project === undefined ? [] : [`${project}/.codex/config.toml`]),
    '/etc/codex/managed_config.toml',
    '/etc/codex/requirements.toml',
  ],
  problems({ settings, valuesOf, files, hooks }) {
    const problems: string[] = [];
    const unknown = Object.keys(settings).find((name) => name !== 'hooks' && name !== 'description');
    if (unknown !== undefined) problems.push(`Codex ignores this whole file, because it does not know ${JSON.stringify(unknown)}`);

    const feature = valuesOf('features.hooks', 'features.codex_hooks').at(-1);
    if (feature?.value === false) problems.push(`hooks are turned off: [features] hooks = false in ${feature.file}`);
    const policy = valuesOf('allow_managed_hooks_only').find(({ value }) => value === true);
    if (policy !== undefined) problems.push(`your organization allows only its own hooks: allow_managed_hooks_only in ${policy.file}`);

    // Codex remembers by its place whether a hook is trusted.
    const states = hooks.map(({ event, group, handler }) => {
      const places = files.map((file) => `${file}:${snakeCase(event)}:${group}:${handler}`);
      return valuesOf('hooks.state').flatMap(({ value }) => places.flatMap((place) => own(value, place) ?? [])).at(-1);
    });
    const off = states.filter((state) => own(state, 'enabled') === false).length;
    const untrusted = states.filter((state) => own(state, 'trusted_hash') === undefined).length;
    if (off > 0) problems.push(`${off} of ${hooks.length} hooks are turned off in Codex: enter /hooks there`);
    if (untrusted > 0) problems.push(`Codex skips ${untrusted} of ${hooks.length} hooks until you trust them: start codex and enter /hooks`);
    return problems;
  },
};

function snakeCase(event: string): string {
  return event.replace(/(?<=[a-z])[A-Z]/g, (letter) => `_${letter}`).toLowerCase();
}
