export { aepkit } from './aepkit.js';
export { checkCorpus } from './check-corpus.js';
export { type CorpusFile, loadCorpus, readCorpus } from './load-corpus.js';
export { isUnexpected, runCorpus } from './run-corpus.js';

export type {
  Area,
  Areas,
  AttrMatchCase,
  CaptureCase,
  CaseBase,
  CorpusCase,
  DigestCase,
  EmissionCase,
  EnvelopeCase,
  EventInput,
  ExtensionsCase,
  LastEventIdCase,
  OrderCase,
  PayloadCase,
  Position,
  RedactionCase,
  RedactionSettings,
  SseIdCase,
  StreamCase,
  StreamFinding,
} from './case.js';
export type { Answer, Implementation, Verdict } from './implementation.js';
export type { CaseResult, Outcome, RunOptions } from './run-corpus.js';
