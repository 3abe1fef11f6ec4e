import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { readPublicKey } from '../../../platform/crypto/read-key.ts';
import { readFileBytes } from '../../../platform/files/read-text-file.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';

export interface KeyFileOptions {
  /** PEM file that is there. */
  readonly publicKey?: string;
  /** PEM file that is made. */
  readonly newKey?: string;
}

/** The public key that was given, or that of a key pair that is made now: SEC 1 point or SubjectPublicKeyInfo, DER. */
export function readKeyOption({ publicKey, newKey }: KeyFileOptions): Uint8Array {
  if ((publicKey === undefined) === (newKey === undefined)) {
    throw new UsageFailure(
      '--public-key <file> is missing, or --new-key <file> for a key pair that is made now; not both',
    );
  }
  return newKey === undefined ? readKeyFile(publicKey ?? '') : createKeyFile(newKey);
}

function readKeyFile(file: string): Uint8Array {
  const key = readPublicKey(readFileBytes(file), file);
  if (!key.ok) throw new CommandFailure(`${file} ${key.error}`);
  return key.value;
}

/** For its owner alone. A key that is there already may be a device's that sends with it. */
function createKeyFile(file: string): Uint8Array {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  try {
    writeFileSync(file, privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600, flag: 'wx' });
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EEXIST') {
      throw new CommandFailure(`${file} already exists: choose another file for --new-key`);
    }
    throw new CommandFailure(`${file} cannot be written: ${error instanceof Error ? error.message : String(error)}`);
  }
  return publicKey.export({ type: 'spki', format: 'der' });
}
