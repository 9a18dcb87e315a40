// Tool calls for the sample sessions. Paths are relative to the project.
import type { Call } from './script.js';

export function read(...files: readonly string[]): Call[] {
  return files.map((file) => ({ tool: 'Read', input: { file_path: file }, seconds: 0.2 }));
}

export function grep(pattern: string, ...filenames: readonly string[]): Call {
  return { tool: 'Grep', input: { pattern }, seconds: 0.3, result: { filenames: [...filenames] } };
}

export function run(command: string, seconds: number, stdout = ''): Call {
  return { tool: 'Bash', input: { command }, seconds, result: { stdout } };
}

export function failing(command: string, seconds: number, output: string): Call {
  return { ...run(command, seconds), error: `Exit code 1\n${output}` };
}

export function tests(passed: number, seconds = 4): Call {
  return run(
    'npm test',
    seconds,
    ` Test Files  6 passed (6)\n      Tests  ${passed} passed (${passed})`,
  );
}

export function failingTests(passed: number, name: string, assertion: string): Call {
  const summary = `      Tests  1 failed | ${passed} passed (${passed + 1})`;
  return failing('npm test', 4, ` FAIL  ${name}\nAssertionError: ${assertion}\n${summary}`);
}

export function commit(branch: string, sha: string, message: string): Call {
  return run(`git add -A && git commit -m "${message}"`, 0.4, `[${branch} ${sha}] ${message}`);
}

export function create(file: string, ...lines: readonly string[]): Call {
  const content = `${lines.join('\n')}\n`;
  const result = { type: 'create', content };
  return { tool: 'Write', input: { file_path: file, content }, seconds: 0.2, result };
}

/** `lines` is one hunk of a unified diff, which begins at `line`. */
export function edit(file: string, line: number, ...lines: readonly string[]): Call {
  const without = (sign: string): string[] =>
    lines.filter((each) => !each.startsWith(sign)).map((each) => each.slice(1));
  const before = without('+');
  const after = without('-');
  const size = { oldLines: before.length, newLines: after.length };
  const old = before.join('\n');
  const text = after.join('\n');
  return {
    tool: 'Edit',
    input: { file_path: file, old_string: old, new_string: text },
    seconds: 0.2,
    result: {
      filePath: file,
      structuredPatch: [{ oldStart: line, newStart: line, ...size, lines: [...lines] }],
    },
    preview: {
      blocks: [
        {
          type: 'edit',
          name: file,
          text,
          before: old,
          excerpts: [{ line, before: old, after: text }],
        },
      ],
    },
  };
}

/** Updates a task list so that the first `done` tasks are completed and the next is in progress. */
export function tasks(names: readonly string[], done: number): Call {
  const todos = names.map((content, index) => {
    if (index === done) return { content, status: 'in_progress' };
    return { content, status: index < done ? 'completed' : 'pending' };
  });
  return { tool: 'TodoWrite', input: { todos }, seconds: 0.1 };
}
