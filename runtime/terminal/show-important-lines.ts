import { z } from 'zod';

/** Pino's numeric level for `warn`. */
const WARNING = 40;

const logRecordSchema = z.object({
  level: z.number(),
  msg: z.string().default(''),
  err: z.object({ message: z.string() }).optional(),
});

function parseLogRecord(line: string): z.infer<typeof logRecordSchema> | undefined {
  try {
    return logRecordSchema.safeParse(JSON.parse(line)).data;
  } catch {
    return undefined;
  }
}

/** Forwards a service's warnings, errors and non-JSON output to stderr. */
export function showImportantLines(name: string): (line: string) => void {
  return (line) => {
    const record = parseLogRecord(line);
    if (record === undefined) console.error(`[${name}] ${line}`);
    else if (record.level >= WARNING) {
      console.error(`[${name}] ${[record.msg, record.err?.message].filter(Boolean).join(': ')}`);
    }
  };
}
