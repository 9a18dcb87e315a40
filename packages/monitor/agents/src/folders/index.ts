// `@aepkit/agents/folders`: where hooks keep their files, and how to compare and display paths.
export { hookFolder, privateFolders, spoolFolder } from './hook-folders.js';
export {
  expandPath,
  folderNames,
  isInFolder,
  isSamePath,
  toStoredPath,
  withTilde,
} from './spellings.js';
