import { X509Certificate, createPrivateKey } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { createSecureContext } from 'node:tls';

/** Paths of PEM files. */
export interface TlsFiles {
  /** The server's certificate, with its chain. */
  readonly certPath: string;
  readonly keyPath: string;
  /** CAs that an optional client certificate must be signed by. */
  readonly clientCaPath: string | undefined;
}

/** Returns why the TLS files are unusable, or undefined if a server can use them. */
export function validateTlsFiles({ certPath, keyPath, clientCaPath }: TlsFiles): string | undefined {
  try {
    const cert = readPem(certPath, 'x509');
    const key = readPem(keyPath, 'pkey');
    const ca = clientCaPath === undefined ? undefined : readPem(clientCaPath, 'x509');
    const certificate = new X509Certificate(cert);
    if (!certificate.checkPrivateKey(createPrivateKey(key))) return `${keyPath} is not the key of ${certPath}`;
    if (Date.parse(certificate.validTo) < Date.now()) return `${certPath} expired on ${certificate.validTo}`;
    createSecureContext({ cert, key, ...(ca !== undefined && { ca }) });
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** Rejects anything but plain ASCII PEM, because uWebSockets reads the files itself and supports nothing else. */
function readPem(path: string, command: 'x509' | 'pkey'): Buffer {
  const bytes = readFileSync(path);
  const text = bytes.toString('latin1');
  if (/^(\xef\xbb\xbf|\xff\xfe|\xfe\xff)/.test(text)) {
    throw new Error(`${path} begins with a byte order mark: save it as UTF-8 without one`);
  }
  if (/^-----BEGIN /m.test(text)) return bytes;
  throw new Error(`${path} is not a PEM file; convert it with: openssl ${command} -in ${path} -out new.pem`);
}

/** Returns a string that changes whenever any of the files does. A renewal replaces them one at a time. */
export function tlsFilesFingerprint({ certPath, keyPath, clientCaPath }: TlsFiles): string {
  const paths = [certPath, keyPath, ...(clientCaPath === undefined ? [] : [clientCaPath])];
  return paths
    .map((path) => {
      const { mtimeMs, size, ino } = statSync(path, { throwIfNoEntry: false }) ?? { mtimeMs: 0, size: 0, ino: 0 };
      return `${mtimeMs}:${size}:${ino}`;
    })
    .join(' ');
}
