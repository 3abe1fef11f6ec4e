import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { firstNonceAfterBoot } from '../../../core/identity/nonce.ts';
import { HttpSignatureSigner } from '../../../firmware-sim/envelope/http-signature-signer.ts';
import { overHttp } from '../../../testbed/load/http-connection.ts';
import { encodeHttpRequest } from '../../../testbed/load/sign-requests.ts';
import type { Side, SideContext } from './side.ts';

/** Every side that verifies gets these same requests. */
export function overSignedHttp(port: number): Pick<Side, 'connect' | 'encoderOf'> {
  return {
    connect: overHttp(port),
    encoderOf: (device) => {
      const signer = new HttpSignatureSigner(device);
      let nonce = firstNonceAfterBoot(Math.floor(Date.now() / 1000));
      return (pack) => encodeHttpRequest(signer.sign(pack, Math.floor(Date.now() / 1000), nonce++), port);
    },
  };
}

/** Returns the path of a JSON file with a pair for each device: the `keyid` of its signatures, and its public JWK. */
export async function writePublicKeys({ parts, devices }: SideContext): Promise<string> {
  const path = join(parts.folder, 'keys.json');
  const keys = devices.map(({ id, key }) => {
    const { kty, crv, x, y } = key.private_key;
    return [`${id}/${key.id}`, { kty, crv, x, y }];
  });
  await writeFile(path, JSON.stringify(keys));
  return path;
}
