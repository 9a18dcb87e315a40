import type { CborReader, Choice, FixedLength } from './cbor-reader.js';
import type { DataFrame } from './frames.js';
import { DATA_KEY } from './header-keys.js';
import type { Uint } from './integers.js';
import { MAX_TEXT_BYTES, PRODUCER_BYTES, REPORT_LIMIT } from './limits.js';
import { type CompletionLevel, isLevel, LEVEL, REPORT_MODE } from './reports.js';

const PRODUCER: FixedLength = { length: PRODUCER_BYTES, code: 'producer-length', clause: 'W-201' };
const ACHIEVED: Choice = { name: 'achieved', max: LEVEL.processed, clause: 'W-232' };
const MODE: Choice = { name: 'report_mode', max: REPORT_MODE.final, clause: 'W-205' };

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
      case DATA_KEY.endpoint:
        frame.endpoint = reader.text(MAX_TEXT_BYTES.endpoint);
        break;
      case DATA_KEY.contentLen:
        frame.contentLen = reader.uint();
        break;
      case DATA_KEY.contentType:
        frame.contentType = reader.text(MAX_TEXT_BYTES.contentType);
        break;
      case DATA_KEY.traceparent:
        frame.traceparent = reader.text(MAX_TEXT_BYTES.traceparent);
        break;
      case DATA_KEY.tracestate:
        frame.tracestate = reader.text(MAX_TEXT_BYTES.tracestate);
        break;
      case DATA_KEY.topic:
        frame.topic = reader.text(MAX_TEXT_BYTES.topic);
        break;
      case DATA_KEY.sequence:
        frame.sequence = reader.uint();
        break;
      case DATA_KEY.producer:
        frame.producer = reader.bytes(PRODUCER);
        break;
      case DATA_KEY.achieved:
        frame.achieved = reader.choice(ACHIEVED) as CompletionLevel;
        break;
      case DATA_KEY.reportId:
        reportAt = reader.at;
        frame.reportId = reader.uint();
        break;
      case DATA_KEY.report:
        reportAt = reader.at;
        frame.report = readReport(reader);
        break;
      case DATA_KEY.reportMode:
        frame.reportMode = reader.choice(MODE) as 0 | 1;
        break;
      case DATA_KEY.deliveryAttempt:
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
