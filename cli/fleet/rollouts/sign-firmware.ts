import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { formatManifest, MAX_IMAGE_BYTES, signedManifestSchema } from '../../../contracts/protocol/management.ts';
import { parseInput } from '../../../control/outcome.ts';
import { findImageWarnings } from '../../../core/rollouts/image-warnings.ts';
import { publicKeyTextOf, signText } from '../../../platform/crypto/text-signature.ts';
import { explainFileReadError } from '../../../platform/files/read-text-file.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { printConfirmation, printNotice, printResult, printWarnings, type OutputOptions } from '../../output/print.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { createKeyFile } from '../devices/key-file.ts';
import { readPrivateKey } from '../read-private-key.ts';

export interface SignOptions extends OutputOptions {
  readonly key: string;
  readonly board: string;
  readonly firmwareVersion: string;
}

export const manifestPathOf = (image: string): string => `${image}.manifest.json`;

export async function runKeygen(file: string, options: OutputOptions): Promise<void> {
  await createKeyFile(file, 'the new key');
  const publicKey = publicKeyTextOf(readPrivateKey(file));
  printNotice(`wrote ${file}: back it up, and keep it off the server. Give your devices this public key:`);
  printResult(options, { file, public_key: publicKey }, [publicKey]);
}

export function runSign(file: string, options: SignOptions): void {
  const [key, image] = [readPrivateKey(options.key), readImage(file)];
  const fields = { board: options.board, version: options.firmwareVersion, size: image.length };
  const manifest = unwrapOutcome(
    parseInput(signedManifestSchema.omit({ signature: true }), {
      ...fields,
      sha256: createHash('sha256').update(image).digest('hex'),
    }),
    { version: '--firmware-version' },
  );
  const signed = { ...manifest, signature: signText(key, formatManifest(manifest)) };
  const [path, publicKey] = [manifestPathOf(file), publicKeyTextOf(key)];
  try {
    writeFileSync(path, `${JSON.stringify(signed, undefined, 2)}\n`);
  } catch (error) {
    throw new CommandFailure(`${path} cannot be written: ${error instanceof Error ? error.message : String(error)}`);
  }
  printWarnings(findImageWarnings(manifest, image));
  const line = `wrote ${path}, for devices with the public key ${publicKey}`;
  printConfirmation(options, { file: path, public_key: publicKey, ...signed }, line);
}

/** Unlike `readFileBytes`, never decompresses: devices get exactly the bytes of the file. */
export function readImage(file: string): Buffer {
  let image: Buffer;
  try {
    image = readFileSync(file);
  } catch (error) {
    throw new CommandFailure(`${file} cannot be read: ${explainFileReadError(error)}`);
  }
  if (image.length > 0 && image.length <= MAX_IMAGE_BYTES) return image;
  throw new CommandFailure(
    `${file} has ${image.length} bytes, but an image has 1 byte to 8 MiB: use the application binary`,
  );
}
