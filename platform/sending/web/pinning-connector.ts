import { TLSSocket } from 'node:tls';
import type { buildConnector } from 'undici';
import { loadUndici } from './load-undici.ts';

/** Its message names the fingerprint that the server presented, so that an operator can pin it. */
export class CertificatePinError extends Error {}

const hexOf = (fingerprint: string): string => fingerprint.replaceAll(':', '').toLowerCase();

/**
 * Verifies the certificate itself, before the socket is handed over and so before any request is written.
 *
 * @param pin SHA-256 fingerprint of the only certificate to accept; null for the usual check of issuer, name and dates
 */
export function buildPinningConnector(
  options: buildConnector.BuildOptions,
  pin: string | null,
): buildConnector.connector {
  // A resumed session presents no certificate.
  const connect = loadUndici().buildConnector({ ...options, rejectUnauthorized: false, maxCachedSessions: 0 });
  return (target, callback) =>
    connect(target, (...[error, socket]) => {
      if (error !== null) return callback(error, null);
      if (!(socket instanceof TLSSocket)) return callback(null, socket);
      const presented = socket.getPeerX509Certificate()?.fingerprint256 ?? 'none';
      if (pin === null ? socket.authorized : hexOf(pin) === hexOf(presented)) return callback(null, socket);
      const problem = pin === null ? `not trusted (${String(socket.authorizationError)})` : 'not the pinned one';
      socket.destroy();
      const fix = `if it is the device’s own, set certificate_sha256 to ${presented}`;
      callback(new CertificatePinError(`the certificate of ${target.host} is ${problem}: ${fix}`), null);
    });
}
