import { readFileSync } from 'node:fs';

/** Lets Claude Code send its traces to the monitor. */
function sendTraces(t) {
  const file = '../.claude/settings.json';
  const settings = t.exists(file) ? JSON.parse(readFileSync(t.path(file), 'utf8')) : {};
  const env = {
    CLAUDE_CODE_ENABLE_TELEMETRY: '1',
    CLAUDE_CODE_ENHANCED_TELEMETRY_BETA: '1',
    OTEL_TRACES_EXPORTER: 'otlp',
    OTEL_TRACES_EXPORT_INTERVAL: '200',
    OTEL_EXPORTER_OTLP_PROTOCOL: 'http/protobuf',
    OTEL_EXPORTER_OTLP_ENDPOINT: t.aep.url,
    OTEL_LOG_USER_PROMPTS: '1',
  };
  t.write(file, JSON.stringify({ ...settings, env: { ...settings.env, ...env } }));
}

/** Agents that send OpenTelemetry. */
export const scenarios = [
  {
    name: 'traces-without-hooks',
    agents: ['claude'],
    withoutHooks: true,
    expects: 'Traces alone give the turn, its call and its tokens. An import adds no second one.',
    prepare: sendTraces,
    async run(t) {
      await t.say('Count the orders', [
        { calls: [t.agent.run('echo twelve')], usage: { output: 7 } },
        { text: 'There are twelve.', usage: { output: 70 } },
      ]);
      await t.idle('There are twelve.');
      const turn = {
        sessions: 1,
        prompts: ['Count the orders'],
        calls: ['completed'],
        outputTokens: 77,
      };
      await t.agree('after the turn', turn);

      const { code } = await t.aep.run('history', 'import', '--from', 'claude-code');
      t.expectNow('aep history import', code, 0);
      await t.agree('after the import', turn);
    },
  },
];
