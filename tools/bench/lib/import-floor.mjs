// The least that an import with a search index has to do: it parses Claude Code's transcripts,
// inserts a row for each message and indexes its text. It doesn't redact, validate, deduplicate or
// summarize, and it commits only once per file.
//
//   node import-floor.mjs DATABASE FOLDER
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';

const [path, folder] = process.argv.slice(2);
const db = new DatabaseSync(path);
// The index is of the same kind as the history's.
db.exec(`
  PRAGMA journal_mode = WAL;
  CREATE TABLE messages (session TEXT, time TEXT, usage TEXT, text TEXT);
  CREATE VIRTUAL TABLE texts USING fts5 (text, content = '', contentless_delete = 1, detail = none, tokenize = 'trigram');
`);
const insert = db.prepare('INSERT INTO messages VALUES (?, ?, ?, ?)');
const index = db.prepare('INSERT INTO texts (rowid, text) VALUES (last_insert_rowid(), ?)');

for (const name of readdirSync(folder, { recursive: true })) {
  if (!name.endsWith('.jsonl')) continue;
  db.exec('BEGIN');
  for (const line of readFileSync(join(folder, name), 'utf8').split('\n')) {
    if (line !== '') store(JSON.parse(line));
  }
  db.exec('COMMIT');
}
db.close();

function store({ sessionId, timestamp, message, toolUseResult }) {
  // The history doesn't keep the files that an agent has read either.
  const text = toolUseResult?.file === undefined ? toText(message.content) : '';
  insert.run(sessionId, timestamp, JSON.stringify(message.usage ?? null), text);
  if (text !== '') index.run(text);
}

function toText(content) {
  if (typeof content === 'string') return content;
  return content
    .flatMap((block) => block.text ?? block.content ?? Object.values(block.input))
    .join(' ');
}
