// The least that Node needs for a collector's job. It sends its port to the parent.
//
//   node bare-server.mjs FOLDER
import { isUtf8 } from 'node:buffer';
import { once } from 'node:events';
import { globSync } from 'node:fs';
import { open, readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { parse } from 'node:querystring';
import { setImmediate } from 'node:timers/promises';

const LF = 0x0a;
const NEWLINE = Buffer.of(LF);

const folder = process.argv[2];
const queue = [];
let file;
let isWriting = false;

/** Checks the encoding and parses each line, but validates nothing. */
function receive(body, response) {
  if (!isUtf8(body)) throw new Error('not UTF-8');
  for (let start = 0; start < body.length;) {
    const newline = body.indexOf(LF, start);
    const end = newline === -1 ? body.length : newline;
    JSON.parse(body.toString('utf8', start, end));
    start = end + 1;
  }
  queue.push({ body, response });
  if (!isWriting) void commit();
}

/** It writes in groups like the collector, but answers without waiting for a flush. */
async function commit() {
  isWriting = true;
  file ??= await open(join(folder, 'events.jsonl'), 'a');
  while (queue.length > 0) {
    await setImmediate();
    const group = queue.splice(0);
    await file.writev(group.flatMap(({ body }) => [body, NEWLINE]));
    for (const { response } of group) response.writeHead(202, { 'content-length': 0 }).end();
  }
  isWriting = false;
}

/** Reads every file, but only parses the lines that contain `text`. */
async function search({ text, attribute, value }, response) {
  for (const path of globSync(join(folder, '*.jsonl'))) {
    const bytes = await readFile(path);
    for (let at = bytes.indexOf(text); at !== -1;) {
      const end = bytes.indexOf(LF, at);
      const line = bytes.toString('utf8', bytes.lastIndexOf(LF, at) + 1, end);
      if (JSON.parse(line)[attribute] === value) response.write(`data: ${line}\n\n`);
      at = bytes.indexOf(text, end);
    }
  }
  response.end();
}

const server = createServer((request, response) => {
  if (request.method === 'GET') return search(parse(request.url.slice(2)), response);
  const chunks = [];
  request.on('data', (chunk) => chunks.push(chunk));
  request.on('end', () =>
    receive(chunks.length === 1 ? chunks[0] : Buffer.concat(chunks), response),
  );
});
await once(server.listen(0, '127.0.0.1'), 'listening');
setInterval(() => file?.datasync(), 1000);
process.on('message', () => process.send(process.cpuUsage()));
process.on('disconnect', () => process.exit());
process.send(server.address().port);
