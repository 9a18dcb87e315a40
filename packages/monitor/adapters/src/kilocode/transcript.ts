import type { TranscriptFormat } from '../kit/index.js';
import { createTranscript } from '../opencode/transcript.js';
import { AGENT } from './index.js';

/** Kilo keeps all its sessions in one SQLite database. */
export const transcript: TranscriptFormat = createTranscript(AGENT, 'kilo');
