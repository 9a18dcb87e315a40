// Writes the transcripts of a heavy user of Claude Code. Results of tools are the source text of
// this repository, so redaction and search have real work. The shares of Read (35 % of the calls)
// and Edit (20 %) are an assumption.
import { mkdirSync, readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '../../..');
const DAY_MS = 86_400_000;
const MODEL = 'claude-sonnet-4-5-20250929';

let seed = 1;
let sources = [];

function random() {
  seed = (seed * 48_271) % 2_147_483_647;
  return seed / 2_147_483_647;
}

const below = (limit) => Math.floor(random() * limit);
const anySource = () => sources[below(sources.length)];
const uuid = () => `${hex(8)}-${hex(4)}-4${hex(3)}-8${hex(3)}-${hex(12)}`;

function hex(length) {
  let digits = '';
  while (digits.length < length) digits += (0x10_000 + below(0x10_000)).toString(16).slice(1);
  return digits.slice(0, length);
}

function excerpt(length) {
  const { text } = anySource();
  const start = below(Math.max(1, text.length - length));
  return text.slice(start, start + length).toWellFormed();
}

function readSources(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const { name } = entry;
    const path = join(folder, name);
    if (entry.isDirectory()) return /^(?:\.|node_modules|dist)/.test(name) ? [] : readSources(path);
    return /\.(?:ts|tsx|md)$/.test(name) ? [{ name, text: readFileSync(path, 'utf8') }] : [];
  });
}

/** Returns a function that picks an excerpt of this length from the text in a folder of ours. */
export function createExcerpts(length, folder) {
  sources = readSources(join(ROOT, folder)).filter(({ text }) => text.length >= length);
  return () => excerpt(length);
}

/** `result` is the copy of `content` that Claude Code stores beside it. */
function createCall(cwd) {
  const { name, text } = anySource();
  const filePath = `${cwd}/src/${name}`;
  const kind = random();
  if (kind < 0.35) {
    const result = { type: 'text', file: { filePath, content: text } };
    return { name: 'Read', input: { file_path: filePath }, content: text, result };
  }
  if (kind < 0.55) {
    const [oldString, newString] = [excerpt(300), excerpt(400)];
    return {
      name: 'Edit',
      input: { file_path: filePath, old_string: oldString, new_string: newString },
      content: `The file ${filePath} has been updated.`,
      result: { filePath, oldString, newString, originalFile: text },
    };
  }
  const stdout = excerpt(100 + below(3000));
  return {
    name: 'Bash',
    input: { command: `npm test -- ${name}`, description: 'Run the tests' },
    content: stdout,
    result: { stdout, stderr: '', interrupted: false },
  };
}

/** The lines of one session. */
class Session {
  id = uuid();
  project = `project${below(12)}`;
  cwd = `/home/dev/${this.project}`;
  lines = [];
  calls = 0;
  #parentUuid = null;
  #contextTokens = 15_000;

  constructor(day) {
    this.day = day;
    this.time = day + below(DAY_MS / 2);
  }

  /** @param ending the end of its answer */
  addTurn(ending) {
    const promptId = uuid();
    const prompt = `Please look at this: ${excerpt(160)}`;
    this.#add('user', { promptId, message: { role: 'user', content: prompt } });
    for (let calls = below(30); calls > 0; calls -= 1) this.#addCall(promptId);
    this.#answer([{ type: 'text', text: `${excerpt(900)}\n\n${ending}` }], 'end_turn');
  }

  #addCall(promptId) {
    const { name, input, content, result } = createCall(this.cwd);
    const id = `toolu_${hex(24)}`;
    const remarks = random() < 0.5 ? [{ type: 'text', text: excerpt(200) }] : [];
    this.#answer([...remarks, { type: 'tool_use', id, name, input }], 'tool_use');
    const message = { role: 'user', content: [{ type: 'tool_result', tool_use_id: id, content }] };
    this.#add('user', { promptId, message, toolUseResult: result });
    this.calls += 1;
  }

  /** One response of the model is a line for each block, each with the same usage. */
  #answer(blocks, reason) {
    const [id, requestId, written] = [`msg_${hex(24)}`, `req_${hex(24)}`, below(3000)];
    const usage = {
      input_tokens: 4,
      cache_creation_input_tokens: written,
      cache_read_input_tokens: this.#contextTokens,
      output_tokens: 50 + below(600),
    };
    this.#contextTokens = (this.#contextTokens + written) % 170_000;
    const head = { id, type: 'message', role: 'assistant', model: MODEL };
    for (const block of blocks) {
      const message = { ...head, content: [block], stop_reason: reason, usage };
      this.#add('assistant', { requestId, message });
    }
  }

  #add(type, members) {
    const line = { parentUuid: this.#parentUuid, isSidechain: false, type, ...members };
    this.#parentUuid = uuid();
    this.time += 200 + below(6000);
    const timestamp = new Date(this.time).toISOString();
    const place = { cwd: this.cwd, sessionId: this.id, version: '2.1.332', gitBranch: 'main' };
    this.lines.push(JSON.stringify({ ...line, uuid: this.#parentUuid, timestamp, ...place }));
  }
}

/**
 * Writes sessions of 27 days into a settings folder of Claude Code, and returns them. The same
 * arguments give the same sessions. `word` is only in the last answer of its session.
 *
 * @param textFolder folder with the source text, relative to the repository
 */
export function writeTranscripts(folder, megabytes, textFolder = '.') {
  seed = 1;
  sources = readSources(join(ROOT, textFolder));
  const today = Math.floor(Date.now() / DAY_MS) * DAY_MS;
  const sessions = [];
  for (let total = 0; total < megabytes * 1e6; total += sessions.at(-1).bytes) {
    const session = new Session(today - (2 + below(27)) * DAY_MS);
    const word = `done${hex(12)}`;
    // A turn has about 0.1 MB.
    const turns = Math.min(below(20), Math.floor(10 * megabytes));
    for (let turn = 0; turn < turns; turn += 1) session.addTurn('');
    session.addTurn(word);

    const { id, project, day, time, calls } = session;
    const path = join(folder, 'projects', `-home-dev-${project}`, `${id}.jsonl`);
    const text = `${session.lines.join('\n')}\n`;
    mkdirSync(join(path, '..'), { recursive: true });
    writeFileSync(path, text);
    utimesSync(path, time / 1000, time / 1000);
    sessions.push({ id, path, day, calls, word, bytes: Buffer.byteLength(text) });
  }
  return sessions;
}
