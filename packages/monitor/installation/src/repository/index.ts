// Reads Git repositories from their files. Agents can write to those, so every file is hostile, and
// `git` never runs: it would start the programs that the repository configures.
export { readBranch, readCommit } from './branch.js';
export { matchesPathspecs } from './patterns.js';
export {
  findProject,
  findWorktreeSync,
  type FoundProject,
  listWorktrees,
  readRemotes,
} from './project.js';
export { type FileStatus, Worktree } from './status.js';
