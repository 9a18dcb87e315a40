// Draws the input of Claude Code, and records how it was started and what it's sent.
import { appendFileSync, existsSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';

const { argv, env, pid, stdin, stdout } = process;
const RULE = '─'.repeat(40);
const input = `${homedir()}/${pid}.input`;
let isAsking = existsSync(`${homedir()}/dialog`);
let text = '';

function draw() {
  const screen = isAsking
    ? 'Do you trust this folder?\r\n❯ 1. Yes'
    : `${RULE}\r\n❯ ${text}\r\n${RULE}\x1b[2;3H`;
  stdout.write(`\x1b[?2004h\x1b[2J\x1b[H${screen}`);
}

if (existsSync(`${homedir()}/broken`)) process.exit(3);
process.on('SIGUSR2', () => {
  isAsking = false;
  draw();
});
stdin.setRawMode(true).on('data', (bytes) => {
  appendFileSync(input, bytes);
  text = String(bytes).endsWith('\r') ? '' : '[Pasted text]';
  draw();
});
writeFileSync(input, '');
const start = { pid, args: argv.slice(2), env, cwd: process.cwd() };
appendFileSync(`${homedir()}/starts.jsonl`, `${JSON.stringify(start)}\n`);
draw();
