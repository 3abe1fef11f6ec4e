import { z } from 'zod';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';

/** Pino's numeric level for `warn`. */
const WARNING = 40;

const logRecordSchema = z.object({
  level: z.number(),
  service: z.string().optional(),
  msg: z.string().default(''),
  err: z.object({ message: z.string() }).optional(),
});

/**
 * Forwards a process's warnings, errors and non-JSON output to stderr.
 * @param isExplained whether a warning only repeats what was already said, so that the log file is enough
 */
export function createWarningLogForwarder(
  name: string,
  isExplained: (warning: string) => boolean = () => false,
): (line: string) => void {
  return (line) => {
    const record = parseJsonWithSchema(logRecordSchema, line);
    if (record === undefined) console.error(`[${name}] ${line}`);
    else if (record.level >= WARNING) {
      const warning = [record.msg, record.err?.message].filter(Boolean).join(': ');
      if (!isExplained(warning)) console.error(`[${record.service ?? name}] ${warning}`);
    }
  };
}
