import { failureResult, successResult, type Result } from '../../core/result.ts';

export interface SeedLinkAddress {
  readonly host: string;
  readonly port: number;
  readonly isTls: boolean;
}

const [PLAIN_PORT, TLS_PORT] = [18_000, 18_500];
const ADDRESS = /^(?:seedlink(s?):\/\/)?([\w.-]+|\[[\da-f:.]+\])(?::(\d+))?\/?$/;

/** Without a scheme, port 18500 means TLS, as it does for other SeedLink clients. */
export function parseSeedLinkAddress(text: string): Result<SeedLinkAddress, string> {
  const [, secure, host, digits] = ADDRESS.exec(text.trim().toLowerCase()) ?? [];
  const port = Number(digits ?? (secure === 's' ? TLS_PORT : PLAIN_PORT));
  if (host === undefined || port < 1 || port > 65_535) {
    return failureResult('must be host, host:port, or seedlinks://host:port for TLS');
  }
  const isTls = secure === undefined ? port === TLS_PORT : secure === 's';
  return successResult({ host: host.replace(/[[\]]/g, ''), port, isTls });
}
