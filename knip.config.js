// knip finds unused files, exports and dependencies. It reads each package's tsconfig.build.json to
// get from the `dist` of an export to its source.
//
// A second run, `--strict`, follows only the patterns that end in `!`. It finds published code that
// imports a development dependency.
import manifest from './package.json' with { type: 'json' };

const TOOLS = Object.keys(manifest.pnpmOnly.devDependencies).filter(
  (name) => !name.startsWith('@aepkit/'),
);

/** Files that nothing imports, because they run as a thread or as a program. */
const PROGRAMS = [
  'src/**/*-thread.ts!',
  'src/main.ts!',
  'test/**/*.mjs',
  '{interop,slow,smoke}/**/*.test.{mjs,ts}',
  'test/**/{example,*-program}.ts',
  '{bench,scripts}/*.mjs',
  'examples/*.ts',
];

function workspace({ entry = [], ...others } = {}) {
  return {
    entry: [...PROGRAMS, ...entry],
    project: [
      '{bin,src}/**/*.{js,mjs,ts,tsx}!',
      '{bench,examples,interop,lib,scripts,slow,smoke,test}/**/*.{mjs,ts}',
    ],
    ...others,
  };
}

export default {
  include: [
    'files',
    'dependencies',
    'unlisted',
    'binaries',
    'unresolved',
    'exports',
    'types',
    'duplicates',
  ],
  // knip doesn't read `pnpmOnly`, so it has to be told about the root's tools and their programs.
  eslint: true,
  typescript: true,
  vitest: true,
  ignoreDependencies: TOOLS,
  ignoreBinaries: [
    ...['changeset', 'eslint', 'knip', 'prettier', 'tsc', 'vitest'],
    'apt-get',
    'bwrap',
    'cargo',
    'duckdb',
    'jq',
    'mount',
    'nats-server',
    'nsenter',
    'perl',
    'ps',
    'script',
    'tmux',
    'umount',
    'unshare',
    'WebKitWebDriver',
    'which',
    'wine',
    'Xvfb',
  ],
  workspaces: {
    '.': {
      entry: ['docs/examples/*.mjs'],
      project: ['*.{js,ts}'],
      ignoreDependencies: [/^@aepkit\//],
    },
    '{apps,packages,tools}/*': workspace(),
    'packages/monitor/*': workspace(),
    conformance: workspace(),
    'docs/examples/support-chat': {
      entry: ['server.js!', 'browser/{customer,manager}.js!', 'test/**/*.mjs'],
      project: ['*.js!', 'browser/*.js!', 'test/**'],
      // A test bundles the tutorial's hook.
      ignoreDependencies: ['react', 'react-dom'],
    },

    // The programs choose the version of Hono, which is a peer of their packages.
    'apps/{collector,relay}': workspace({ ignoreDependencies: ['hono'] }),
    'apps/cli': workspace({
      entry: ['src/agent-guard/hook.ts!', 'interop/python/install.mjs'],
      ignoreDependencies: [
        // A test runs the programs of docs/kit/own-agent.md, which import these three.
        '@aepkit/ai-sdk',
        '@aepkit/emitter',
        'ai',
        // The bundle has a copy of the hook command, and resolves the other two as peers.
        '@aepkit/agents',
        'hono',
        'koffi',
      ],
    }),
    // Browsers load it by its address.
    'packages/monitor/console': workspace({
      entry: ['src/public/service-worker.js!', 'src/demo/{main.tsx,node.ts,no-storage.ts}!'],
      // A style sheet refers to their files.
      ignoreDependencies: ['@fontsource-variable/geist', '@fontsource-variable/geist-mono'],
    }),
    'packages/monitor/agents': workspace({ entry: ['src/plugin-host.ts!'] }),
    // Loaded with `createRequire`, and only for text outside ASCII.
    'packages/commands': workspace({ ignoreDependencies: ['string-width'] }),
    // The packaging tests also install the server, as the README says.
    'packages/binding': workspace({ ignoreDependencies: ['@aepkit/server'] }),
    // Optional peers, each for one entry.
    'packages/binding-{http,sse}': workspace({ ignoreDependencies: ['hono'] }),
    'packages/monitor/model': workspace({ ignoreDependencies: ['hono'] }),
    'packages/binding-{mqtt,weida}': workspace({
      ignoreDependencies: ['@aepkit/config', '@aepkit/plugin'],
    }),
    'packages/emitter': workspace({
      ignoreDependencies: ['@aepkit/binding-jsonl', '@aepkit/spool'],
    }),
    // A test runs the README's recipes, which import these.
    'packages/redaction': workspace({
      ignoreDependencies: [
        '@opentelemetry/api',
        '@opentelemetry/sdk-trace-base',
        'pino',
        'winston',
      ],
    }),
    // A slow test installs what these programs import, outside the workspace.
    'packages/monitor/plugins': workspace({ ignore: ['slow/otlp-ingest/frameworks/**'] }),
    // koffi is optional. A benchmark compares with the other two, if you install them.
    'packages/weida': workspace({
      entry: ['interop/{build-rust,node-peer}.mjs'],
      ignoreDependencies: ['koffi', '@nats-io/transport-node', 'zeromq'],
    }),
    'tools/bench': workspace({
      entry: ['*.mjs', 'lib/{bare,boss,chat,peer}-server.mjs', 'lib/import-floor.mjs'],
    }),
    'tools/e2e': {
      entry: [
        '{run,cost,two-tabs}.mjs',
        'scenarios/*.mjs',
        'test/*.test.mjs',
        'lib/reaper.mjs',
        'lib/agents/opencode-recorder.mjs',
      ],
      project: ['**/*.mjs'],
    },
    'tools/frozen-stores': workspace({ entry: ['src/freeze.ts'] }),
    'tools/macos': { entry: ['{run,darwin}.mjs'], project: ['*.mjs'] },
    'tools/network': {
      entry: ['{run,uploader,lossy-proxy}.mjs', '{slow,test}/**/*.{mjs,test.ts}'],
      project: ['*.mjs', '{slow,test}/**'],
    },
    'tools/packaging': workspace({
      entry: ['drivers/*.mjs', 'src/global-setup.ts'],
      // The smoke test installs it for its driver.
      ignoreDependencies: ['koffi'],
    }),
    'tools/site': workspace({ entry: ['{api,run}.mjs'] }),
    'tools/scripts': workspace({ entry: ['*.mjs'] }),
  },
};
