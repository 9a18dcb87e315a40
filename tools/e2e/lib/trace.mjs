// A timeline of all that an agent gives away: hooks, transcript lines, status file and processes.
// It is for people who look for a signal. No scenario depends on it.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

import { findProcesses } from './processes.mjs';
import { addHook } from './user-hooks.mjs';

const FILES_EVERY_MS = 50;
const PROCESSES_EVERY_MS = 400;
const MAX_LINE = 900;
/** Members that are the same in most lines, or long. */
const NOISE = new Set([
  'parentUuid',
  'uuid',
  'userType',
  'cwd',
  'version',
  'gitBranch',
  'entrypoint',
  'slug',
  'transcript_path',
  'permission_mode',
  'usage',
  'base_instructions',
  'isSidechain',
  'requestId',
  'timestamp',
  'effort',
  'model',
  'peerFeatures',
  'pidDomain',
  'scratchpad_dir',
]);

/** If `isOn` is false, the timeline has only the steps of the scenario. */
export function createTrace(home, isOn) {
  const lines = [];
  const start = performance.now();
  const hookLog = join(home, 'hooks.jsonl');
  /** By file: the text that was seen last. */
  const known = new Map();
  const agents = new Set();
  let living = new Map();
  let isStopped = false;

  function add(source, text) {
    const time = ((performance.now() - start) / 1000).toFixed(2).padStart(7);
    lines.push(`${time} ${source.padEnd(10)} ${text.replaceAll(home, '~').slice(0, MAX_LINE)}`);
  }

  function readNewLines(source, file) {
    const all = read(file);
    const text = all.slice(0, all.lastIndexOf('\n') + 1);
    const news = text.slice(known.get(file)?.length ?? 0);
    known.set(file, text);
    for (const line of news.split('\n')) {
      if (line !== '' && !line.startsWith('{"type":"api-request')) add(source, shorten(line));
    }
  }

  function lookAtFiles() {
    readNewLines('hook', hookLog);
    for (const file of filesIn(['.claude/projects', '.codex/sessions'], '.jsonl')) {
      readNewLines(file.includes('/subagents/') ? 'subagent' : 'transcript', file);
    }
    readNewLines('index', join(home, '.codex/session_index.jsonl'));
    const before = [...known.keys()].filter((file) => file.endsWith('.json'));
    for (const file of new Set([...before, ...filesIn(['.claude/sessions'], '.json')])) {
      const text = read(file);
      if (text !== known.get(file)) add('status', text === '' ? 'gone' : shorten(text));
      known.set(file, text);
    }
  }

  async function lookAtProcesses() {
    const now = new Map();
    for (const { pid, words } of await findProcesses(home)) {
      const command = words.join(' ');
      if (agents.has(pid)) now.set(pid, 'the agent');
      else if (command.startsWith(home) && words.includes('--hold')) now.set(pid, 'the held hook');
    }
    for (const [pid, name] of now) if (!living.has(pid)) add('process', `${name} runs (${pid})`);
    for (const [pid, name] of living) if (!now.has(pid)) add('process', `${name} is gone (${pid})`);
    living = now;
  }

  function addRecordingHooks(agent) {
    const { hooks } = JSON.parse(read(join(home, agent.hooksFile)));
    for (const event of new Set([...Object.keys(hooks), 'PreCompact'])) {
      addHook(agent, home, event, `printf '%s\\n' "$(cat)" >> '${hookLog}'`);
    }
  }

  /** Looks must not overlap: on a busy machine they would pile up. */
  async function repeat(look, everyMs) {
    while (!isStopped) {
      await look();
      await pause(everyMs);
    }
  }

  const filesIn = (folders, ending) =>
    folders
      .map((folder) => join(home, folder))
      .filter((folder) => existsSync(folder))
      .flatMap((folder) => readdirSync(folder, { recursive: true }).map((f) => join(folder, f)))
      .filter((file) => file.endsWith(ending));

  return {
    log: (text) => add('SCENARIO', text),
    follow: (pid) => void agents.add(pid),
    text: () => lines.join('\n'),

    start(agent) {
      if (!isOn) return;
      if (agent.addRecorder) agent.addRecorder(home);
      else addRecordingHooks(agent);
      void repeat(lookAtFiles, FILES_EVERY_MS);
      void repeat(lookAtProcesses, PROCESSES_EVERY_MS);
    },

    stop() {
      isStopped = true;
    },
  };
}

function read(file) {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

function shorten(json) {
  try {
    return JSON.stringify(JSON.parse(json), (key, value) => {
      if (NOISE.has(key)) return undefined;
      return typeof value === 'string' && value.length > 160 ? `${value.slice(0, 160)}…` : value;
    });
  } catch {
    return json;
  }
}
