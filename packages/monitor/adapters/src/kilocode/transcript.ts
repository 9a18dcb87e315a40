import type { TranscriptFormat } from '../kit/index.js';
import { createTranscript } from '../opencode/transcript.js';
import { AGENT } from './index.js';

/**
 * Kilo keeps all its sessions in one SQLite database. That file also has the user's account and its
 * tokens, so we only read the tables of sessions and messages.
 */
export const transcript: TranscriptFormat = createTranscript(AGENT, 'kilo');
