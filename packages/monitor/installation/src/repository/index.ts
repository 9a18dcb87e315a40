// Reads Git repositories from their files. Agents can write to those, so every file is hostile, and
// `git` never runs: it would start the programs that the repository configures.
export { readBranch } from './branch.js';
export {
  findProject,
  findWorktreeSync,
  followExisting,
  type FoundProject,
  listWorktrees,
  readRemotes,
} from './project.js';
