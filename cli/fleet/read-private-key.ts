import type { KeyObject } from 'node:crypto';
import { parsePrivateKeyFile } from '../../platform/crypto/parse-key-file.ts';
import { readFileBytes } from '../../platform/files/read-text-file.ts';
import { CommandFailure } from '../../platform/lifecycle/command-failure.ts';

export function readPrivateKey(file: string): KeyObject {
  const key = parsePrivateKeyFile(readFileBytes(file), file);
  if (!key.ok) throw new CommandFailure(`${file} ${key.error}`);
  return key.value;
}
