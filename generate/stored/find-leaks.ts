import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { relative } from 'node:path';
import { inspect } from 'node:util';
import { readArchive } from '../../cli/system/backup/archive.ts';
import { BACKUP_PASSPHRASE, listFiles, partsOf } from '../../testbed/stored/stored-set.ts';

const BOOT_ID = '/proc/sys/kernel/random/boot_id';

/** Lists the files of an unpacked set that name this machine or one of its folders. */
export async function findLeaks(folder: string): Promise<readonly string[]> {
  // The recorder's own `os.hostname()` is replaced.
  const host = execFileSync('uname', ['-n'], { encoding: 'utf8' }).trim();
  const texts = [
    ...[process.cwd(), `${tmpdir()}/telltale`, `${homedir()}/`, `"${host}"`, `@${host}"`],
    ...(existsSync(BOOT_ID) ? [readFileSync(BOOT_ID, 'utf8').trim()] : []),
  ];
  const leaks = [];
  for (const path of listFiles(folder)) {
    const content = path === partsOf(folder).backup ? await readBackup(path) : readFileSync(path);
    for (const text of texts) {
      const at = content.indexOf(text);
      if (at >= 0) leaks.push(`${relative(folder, path)} has ${inspect(content.toString('utf8', at - 40, at + 80))}`);
    }
  }
  return leaks;
}

async function readBackup(path: string): Promise<Buffer> {
  const flatten = (value: unknown): Uint8Array[] => {
    if (value instanceof Uint8Array) return [value];
    if (typeof value === 'string') return [Buffer.from(`"${value}"`)];
    return typeof value === 'object' && value !== null ? Object.values(value).flatMap(flatten) : [];
  };
  const records = [];
  for await (const record of readArchive(path, BACKUP_PASSPHRASE)) records.push(record);
  return Buffer.concat(flatten(records));
}
