import { generateKeyPairSync } from 'node:crypto';
import { existsSync } from 'node:fs';
import { parsePublicKeyFile } from '../../../platform/crypto/parse-key-file.ts';
import { writeFileAtomically } from '../../../platform/files/durable-files.ts';
import { readFileBytes } from '../../../platform/files/read-text-file.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';

export interface KeyFileOptions {
  /** Path of an existing PEM file with the public key. */
  readonly publicKey?: string;
  /** Path at which to write a newly generated private key, as PEM. */
  readonly newKey?: string;
}

/**
 * Returns the public key from `--public-key`, or generates a pair for `--new-key`. The result is a SEC 1 point or DER
 * SubjectPublicKeyInfo.
 */
export async function readOrGeneratePublicKey({ publicKey, newKey }: KeyFileOptions): Promise<Uint8Array> {
  if ((publicKey === undefined) === (newKey === undefined)) {
    throw new UsageFailure('specify exactly one of --public-key <file> and --new-key <file>');
  }
  return newKey === undefined ? readKeyFile(publicKey ?? '') : await createKeyFile(newKey, '--new-key');
}

function readKeyFile(file: string): Uint8Array {
  const key = parsePublicKeyFile(readFileBytes(file), file);
  if (!key.ok) throw new CommandFailure(`${file} ${key.error}`);
  return key.value;
}

/** Writes a new private key with mode 0600. Never overwrites a file, which may hold a key that is in use. */
export async function createKeyFile(file: string, purpose: string): Promise<Uint8Array> {
  if (existsSync(file)) throw new CommandFailure(`${file} already exists: choose another file for ${purpose}`);
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  try {
    await writeFileAtomically(file, privateKey.export({ type: 'pkcs8', format: 'pem' }));
  } catch (error) {
    throw new CommandFailure(`${file} cannot be written: ${error instanceof Error ? error.message : String(error)}`);
  }
  return publicKey.export({ type: 'spki', format: 'der' });
}
