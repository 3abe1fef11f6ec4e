import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { writeFileAtomically } from '../files/durable-files.ts';

const runFileSchema = z.object({
  pid: z.int(),
  ingest_url: z.url(),
  alerts_url: z.url(),
  /** Set if the platform serves the console. */
  console_url: z.url().optional(),
  /** `TELLTALE_API_PUBLIC_URL`, if set. */
  public_url: z.url().optional(),
  /** For `doctor`: a digest of the settings file at startup, and the absolute value of each `*_PATH` setting. */
  settings: z.object({ file_digest: z.string(), paths: z.record(z.string(), z.string()) }).optional(),
  database_url: z.url(),
  database_folder: z.string().optional(),
  redis_url: z.url(),
  /** Signing key folder and claims for subscribing locally, where the alert stream needs a token. */
  alert_tokens: z.object({ folder: z.string(), audience: z.string(), issuer: z.string().optional() }).optional(),
  mqtt_url: z.url().optional(),
});

/** Addresses of the running local platform, for tools such as `npm run sim`. Contains passwords. */
export type LocalRuntimeInfo = z.infer<typeof runFileSchema>;

const pathIn = (folder: string) => join(folder, 'run.json');

export async function writeLocalRuntimeInfo(folder: string, run: LocalRuntimeInfo): Promise<AsyncDisposable> {
  const path = pathIn(folder);
  await writeFileAtomically(path, `${JSON.stringify(run, null, 2)}\n`);
  return { [Symbol.asyncDispose]: () => rm(path, { force: true }) };
}

export async function loadLocalRuntimeInfo(folder: string): Promise<LocalRuntimeInfo | undefined> {
  try {
    return runFileSchema.safeParse(JSON.parse(await readFile(pathIn(folder), 'utf8'))).data;
  } catch {
    return undefined;
  }
}
