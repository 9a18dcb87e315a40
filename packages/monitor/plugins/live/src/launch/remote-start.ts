// A remote start either repeats what the user has started at the machine, or is refused.
import { homedir } from 'node:os';

import type { StartSituation } from '@aepkit/adapter-kit';
import { agentFolder } from '@aepkit/agents';
import { isConnected, parseSettings, readSettings } from '@aepkit/agents/hooks';
import { AGENT_VARIABLES } from '@aepkit/agents/running-agent';
import {
  accountVariables,
  findSessionTranscript,
  readTranscript,
} from '@aepkit/agents/transcripts';
import type { LaunchObstacle } from '@aepkit/api';
import { isInFolder, withTilde } from '@aepkit/config/folders';
import { findProject } from '@aepkit/installation/repository';
import { tryParseJson } from '@aepkit/utils';

import type { LaunchPlan } from './launches.js';
import type { LocalStarts } from './local-starts.js';
import { obstacle, refuse } from './obstacles.js';
import { listFolders, readProjectSettings } from './project-settings.js';
import type { StartableAgent } from './start-agent.js';

/** The environment that every agent needs. A trailing `*` is a wildcard. */
const COMMON_VARIABLES = [
  ...['HOME', 'USER', 'LOGNAME', 'SHELL', 'PATH', 'TMPDIR', 'XDG_*', 'EDITOR', 'VISUAL'],
  ...['LANG', 'LANGUAGE', 'LC_*', 'TZ', 'TERM', 'TERMINFO*', 'NO_COLOR', 'DO_NOT_TRACK'],
  // Credentials may be in the desktop's keyring.
  'DBUS_SESSION_BUS_ADDRESS',
  ...['HTTP_PROXY', 'HTTPS_PROXY', 'ALL_PROXY', 'NO_PROXY'],
  ...['http_proxy', 'https_proxy', 'all_proxy', 'no_proxy'],
  ...['NODE_EXTRA_CA_CERTS', 'NODE_USE_SYSTEM_CA', 'SSL_CERT_FILE', 'SSL_CERT_DIR'],
  // The agent's hooks have to find this collector.
  ...['AEP_DATA', 'AEP_CONFIG', 'AEP_STATE', 'AEP_SPOOL'],
];
const LINE_HEAD_CHARS = 160;

type Target = Pick<LaunchPlan, 'agent' | 'folder' | 'session'>;

/**
 * Returns the arguments and environment for a remote start.
 * @throws {@link RouteError} `unsafe-settings` if it would be less safe than a local one.
 */
export async function prepareStart(
  starts: LocalStarts,
  target: Target,
): Promise<Pick<LaunchPlan, 'args' | 'env'>> {
  const { agent, folder, session } = target;
  const { remote } = agent.startup;
  const checkout = await findProject(folder);
  await starts.settled();
  const localStarts = starts.find(agent.name, checkout, session);
  if (localStarts[0]?.flag) {
    const remedy = `${session === undefined ? 'Start' : 'Resume'} it at your computer.`;
    const reason = `you last ran it with ${localStarts[0].flag}, which can't be repeated from here.`;
    refuse(unsafeSettings(agent, `${reason} ${remedy}`));
  }
  // Check this second, because its remedy doesn't work while such a flag is in use.
  const change = await checkProjectSettings(starts, target);
  if (change !== undefined) refuse(change);

  const sessions = session === undefined ? localStarts.map((each) => each.session) : [session];
  const transcript = await findSessionTranscript(agent.name, sessions);
  const account = transcript?.account ?? agentFolder(agent.hookSettings);
  if (!(await isConnected(agent.name, account))) {
    const remedy = `Run aep agents connect ${agent.name} in a shell that uses it.`;
    refuse(unsafeSettings(agent, `its account in ${account} isn't connected. ${remedy}`));
  }

  const { project, worktree } = checkout;
  const folders = listFolders(folder).filter((each) => isInFolder(each, worktree));
  const env = { ...process.env, ...accountVariables(agent.hookSettings, account) };
  const location = { account, project, folders, env };
  const plan = remote.plan({
    ...location,
    layers: await readLayers(agent, remote.files(location)),
    isResume: session !== undefined,
    earlier: await readLastLines(transcript?.path, remote.transcriptMarks).catch(() => []),
  });
  if ('refusal' in plan) refuse(unsafeSettings(agent, plan.refusal));
  const variables = Object.entries(env).filter(([name]) => isNeeded(name, plan.variables));
  return { args: plan.args, env: Object.fromEntries(variables) };
}

/** An agent in a sandbox can write settings that would let the next one run code outside of it. */
export async function checkProjectSettings(
  starts: LocalStarts,
  { agent, folder }: Target,
): Promise<LaunchObstacle | undefined> {
  await starts.settled();
  const location = { ...(await findProject(folder)), folder };
  const settings = await readProjectSettings(agent.startup.remote, location);
  const changedSetting = starts.findChange(agent.name, location, settings);
  if (changedSetting === undefined) return undefined;
  // An agent chose the file name, and must not be able to inject text into the message.
  const { path, latest } = changedSetting;
  const isPlain = /^[\w./-]{0,100}$/.test(latest.path.slice(path.length));
  const file = withTilde(isPlain ? latest.path : path);
  return unsafeSettings(
    agent,
    changedSetting.digest === undefined
      ? `${file} is too large to check, or can't be read. Start it at your computer.`
      : `${file} is new or has changed since you last started it there. Review that, then run ${agent.startup.program} in ${withTilde(folder)} at your computer and send it a prompt.`,
  );
}

function unsafeSettings({ title }: StartableAgent, reason: string): LaunchObstacle {
  const message = `aepkit won't start ${title} because ${reason}`;
  return obstacle('unsafe-settings', message.replaceAll(` ${homedir()}/`, ' ~/'));
}

function isNeeded(name: string, agentPatterns: readonly string[]): boolean {
  const matches = (pattern: string): boolean =>
    pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
  if (COMMON_VARIABLES.some(matches)) return true;
  // With the collector's token, an agent could answer its own requests.
  return agentPatterns.some(matches) && !name.startsWith('AEP_') && !AGENT_VARIABLES.includes(name);
}

async function readLayers(
  agent: StartableAgent,
  files: readonly string[],
): Promise<StartSituation['layers']> {
  const layers = files.map(async (file) => {
    try {
      const text = await readSettings(file);
      return text ? [{ file, settings: parseSettings(file, text) }] : [];
    } catch {
      return refuse(unsafeSettings(agent, `${file} is invalid or can't be read. Fix that file.`));
    }
  });
  return (await Promise.all(layers)).flat();
}

async function readLastLines(
  path: string | undefined,
  marks: readonly string[] | undefined,
): Promise<unknown[]> {
  if (path === undefined || marks === undefined) return [];
  const lastLines = new Map<string, string>();
  for await (const { lines } of readTranscript(path)) {
    for (const line of lines) {
      // Only search the start of the line, since the rest can contain JSON from a tool.
      const mark = marks.find((each) => line.slice(0, LINE_HEAD_CHARS).includes(each));
      if (mark === undefined) continue;
      lastLines.delete(mark);
      lastLines.set(mark, line);
    }
  }
  return [...lastLines.values()].map((line) => tryParseJson(line));
}
