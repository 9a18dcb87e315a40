import type { CborReader, Choice, FixedLength } from './cbor-reader.js';
import type { DataFrame } from './frames.js';
import type { Uint } from './integers.js';
import { MAX_TEXT_BYTES, PRODUCER_BYTES, REPORT_LIMIT } from './limits.js';
import { type CompletionLevel, isLevel, LEVEL } from './reports.js';

const PRODUCER: FixedLength = { length: PRODUCER_BYTES, code: 'producer-length', clause: 'W-201' };
const ACHIEVED: Choice = { name: 'achieved', max: LEVEL.processed, clause: 'W-232' };
const REPORT_MODE: Choice = { name: 'report_mode', max: 1, clause: 'W-205' };

type DataDraft = { -readonly [K in keyof DataFrame]: DataFrame[K] };

/**
 * Reads the header of a DATA frame, whose keys are listed in weida §6.2. Every message has one, so
 * the switch stays in the loop: moving it into its own function makes decoding 8% slower.
 */
export function readData(reader: CborReader): DataFrame {
  const frame: DataDraft = { kind: 'DATA' };
  /** Where `reportId` or `report` starts, if there is one. */
  let reportAt: number | undefined;
  let key: Uint | undefined;
  for (let remaining = reader.headerMap(); remaining > 0; remaining--) {
    key = reader.key(key);
    switch (key) {
      case 0:
        frame.endpoint = reader.text(MAX_TEXT_BYTES.endpoint);
        break;
      case 1:
        frame.contentLen = reader.uint();
        break;
      case 2:
        frame.contentType = reader.text(MAX_TEXT_BYTES.contentType);
        break;
      case 3:
        frame.traceparent = reader.text(MAX_TEXT_BYTES.traceparent);
        break;
      case 4:
        frame.tracestate = reader.text(MAX_TEXT_BYTES.tracestate);
        break;
      case 5:
        frame.topic = reader.text(MAX_TEXT_BYTES.topic);
        break;
      case 6:
        frame.sequence = reader.uint();
        break;
      case 7:
        frame.producer = reader.bytes(PRODUCER);
        break;
      case 8:
        frame.achieved = reader.choice(ACHIEVED) as CompletionLevel;
        break;
      case 9:
        reportAt = reader.at;
        frame.reportId = reader.uint();
        break;
      case 10:
        reportAt = reader.at;
        frame.report = readReport(reader);
        break;
      case 11:
        frame.reportMode = reader.choice(REPORT_MODE) as 0 | 1;
        break;
      case 12:
        // Attempts start at 1, so read 0 as the first delivery (NOTE-6).
        frame.deliveryAttempt = reader.uint() || 1;
        break;
      default:
        reader.skip();
    }
  }
  reader.finish();
  if (reportAt === undefined) return frame;
  if (frame.reportId === undefined) {
    return reader.failAt(reportAt, {
      code: 'report-pairing',
      clause: 'W-233',
      detail: 'report without report_id',
    });
  }
  if (frame.report === undefined) {
    return reader.failAt(reportAt, {
      code: 'report-pairing',
      clause: 'W-234',
      detail: 'report_id without report',
    });
  }
  return frame;
}

function readReport(reader: CborReader): readonly Uint[] {
  const at = reader.at;
  const report = reader.uints(REPORT_LIMIT);
  if (report.length === 0) {
    return reader.failAt(at, { code: 'report-empty', clause: 'NOTE-4', detail: 'report is empty' });
  }
  for (const [i, level] of report.entries()) {
    const previous = report[i - 1];
    if (!isLevel(level)) {
      return reader.failAt(at, {
        code: 'undefined-value',
        clause: 'W-237',
        detail: `report level ${level} is not defined`,
      });
    }
    if (previous !== undefined && level <= previous) {
      return reader.failAt(at, {
        code: 'report-order',
        clause: 'W-235',
        detail: `report level ${level} after ${previous}`,
      });
    }
  }
  return report;
}
