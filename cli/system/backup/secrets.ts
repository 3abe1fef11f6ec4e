import { existsSync } from 'node:fs';
import { readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { readSettingValues } from '../../../platform/config/read-values.ts';
import { syncPath } from '../../../platform/files/durable-files.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { printWarnings } from '../../output/print.ts';
import { readCommandLineSettings } from '../../stores/find-service-urls.ts';
import { commandEnvironment } from '../../terminal.ts';
import type { BackupRecord, RecordOf } from './records.ts';
import { createFolder, findDataFolder } from './stores.ts';

type SecretFile = RecordOf<'file'>;

const KEY_RING = 'key-ring';
const SETTINGS = 'settings.env';
/** The local gateway's webhook secret, credential and metric names. It replaces lost device keys by itself. */
const GATEWAY_FILES = ['gateway-secret', 'gateway/gateway.json', 'gateway/sensors.json'];
/** What a data folder holds besides stores, logs and generated files. */
const IN_DATA_FOLDER = [KEY_RING, SETTINGS, 'tokens', 'fleets', ...GATEWAY_FILES];
/** Hidden files, files that a restore replaced, and server URLs, which differ on the machine that restores. */
const LEFT_OUT = /^\.|\.replaced-\d+$|^(database|redis|redis-cluster)-url$/;
const MAX_BYTES = 50_000_000;

/** The passphrase for a new archive. An empty variable is only a warning, because Compose passes one for "none". */
export function readPassphrase(): string | undefined {
  const [name, environment] = ['TELLTALE_BACKUP_PASSPHRASE', commandEnvironment()] as const;
  const unknown = Object.keys(environment).find((each) => /^TELLTALE_BACKUP(?!_PASSPHRASE(_FILE)?$)/.test(each));
  if (unknown !== undefined) throw new CommandFailure(`${unknown}: no such setting; did you mean ${name}?`);
  const passphrase = readCommandLineSettings()[name];
  if (passphrase === undefined && environment[`${name}_FILE`])
    throw new CommandFailure(`${name}_FILE names an empty file`);
  if (passphrase === undefined) printWarnings([`${name} is empty or not set, so the archive is not encrypted`]);
  else if (passphrase.length < 12)
    printWarnings([`${name} is short, so it can be guessed: use at least 12 characters`]);
  return passphrase;
}

/** Reads the files of `--secrets`, or else those of the data folder. A configured key ring takes precedence. */
export async function readSecrets(given: string | undefined, dataFolder: string | undefined): Promise<SecretFile[]> {
  const files = new Map<string, SecretFile>();
  let bytes = 0;
  const add = async (folder: string, path: string): Promise<void> => {
    const stats = await stat(join(folder, path));
    const names = stats.isDirectory() ? await readdir(join(folder, path)) : [];
    for (const name of names) if (!LEFT_OUT.test(name)) await add(folder, join(path, name));
    if (!stats.isFile()) return;
    bytes += stats.size;
    if (bytes > MAX_BYTES)
      throw new CommandFailure(`${folder} holds more than 50 MB: give --secrets a folder with only keys and settings`);
    files.set(path, { type: 'file', path, mode: stats.mode, content: await readFile(join(folder, path)) });
  };
  if (given !== undefined) await add(given, '');
  else if (dataFolder !== undefined)
    for (const name of IN_DATA_FOLDER) if (existsSync(join(dataFolder, name))) await add(dataFolder, name);
  const { values, problems } = readSettingValues(['TELLTALE_API_KEY_RING'], commandEnvironment());
  if (problems.length > 0) throw new CommandFailure(problems.join('\n'));
  const ring = values['TELLTALE_API_KEY_RING'];
  if (ring !== undefined)
    files.set(KEY_RING, { type: 'file', path: KEY_RING, mode: 0o600, content: Buffer.from(ring) });
  if (!files.has(KEY_RING))
    printWarnings([
      'the archive has no key ring, so keep a copy: add --secrets <folder>, or set TELLTALE_API_KEY_RING_FILE',
    ]);
  return [...files.values()];
}

/** Whether an archive shares a key with the key ring in `files`, or has no key ring to tell by. */
export async function isSameInstallation(
  files: readonly SecretFile[],
  archive: AsyncIterable<BackupRecord>,
): Promise<boolean> {
  const ring = files.find(({ path }) => path === KEY_RING);
  for await (const record of archive)
    if (record.type === 'file' && record.path === KEY_RING)
      return keysOf(record).some((key) => ring?.content.includes(key));
    else if (record.type === 'redis') break;
  return true;
}

const keysOf = ({ content }: SecretFile): string[] => String(content).match(/[^\s,]+/g) ?? [];

/** Selects the files that `folder` lacks or has with other content. Its settings stay, as they name its servers. */
export async function findChangedSecrets(files: readonly SecretFile[], folder: string): Promise<SecretFile[]> {
  const changed: SecretFile[] = [];
  for (const file of files) {
    const present = existsSync(join(folder, file.path)) ? await readFile(join(folder, file.path)) : undefined;
    // A key ring that was rotated since still opens the backup.
    const isEnough = file.path === KEY_RING && keysOf(file).every((key) => present?.includes(key));
    if (present === undefined || !(file.path === SETTINGS || isEnough || present.equals(file.content)))
      changed.push(file);
    else if (file.path === SETTINGS && !present.equals(file.content))
      printWarnings([
        `${join(folder, SETTINGS)} stays, but differs from the backup's: to compare, restore with --secrets-only --secrets <new folder>`,
      ]);
  }
  return changed;
}

/** A test restore into embedded stores must not start on the original's servers. */
export function withoutServerUrls(file: SecretFile): SecretFile {
  if (file.path !== SETTINGS) return file;
  return {
    ...file,
    content: Buffer.from(String(file.content).replaceAll(/^(?=\s*(export\s+)?(DATABASE|REDIS)_URL)/gm, '# ')),
  };
}

/** Writes the files under temporary names. `commit` puts them in place, and keeps those that it replaces. */
export async function stageSecrets(files: readonly SecretFile[], folder: string) {
  const stagedPath = ({ path }: SecretFile): string => join(folder, `${path}.restoring`);
  const discard = async (): Promise<void> => {
    for (const file of files) await rm(stagedPath(file), { force: true }).catch(() => undefined);
  };
  await discard();
  try {
    // A file's own mode may be open, because the original folder was private.
    if (files.length > 0) await createFolder(folder);
    for (const file of files) {
      await createFolder(dirname(stagedPath(file)), folder === findDataFolder() ? 0o700 : 0o755);
      await writeFile(stagedPath(file), file.content, { mode: file.mode & 0o644, flag: 'wx', flush: true });
    }
  } catch (error) {
    await discard();
    throw new CommandFailure(
      `the secrets in ${folder} differ from the backup's, and cannot be written (${String(error)}): restore them first, with --secrets-only, as a user who may`,
    );
  }
  const commit = async (): Promise<void> => {
    for (const file of files) {
      const path = join(folder, file.path);
      if (existsSync(path)) await rename(path, `${path}.replaced-${Date.now()}`);
      await rename(stagedPath(file), path);
      await syncPath(dirname(path));
    }
  };
  return { commit, [Symbol.asyncDispose]: discard };
}
