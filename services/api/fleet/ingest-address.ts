import type { IngestAddress } from '../../../contracts/api/devices.ts';
import { SERVICES } from '../../../contracts/services.ts';
import type { ApiConfig } from '../config.ts';

export type IngestUrls = Pick<
  ApiConfig,
  'TELLTALE_API_PUBLIC_URL' | 'TELLTALE_API_INGEST_URL' | 'TELLTALE_API_INGEST_PUBLIC_URL'
>;

/** By default ingest is on its own port of the host that the client reached, with the same scheme: never a downgrade. */
export function ingestUrlFor(host: string | undefined, config: IngestUrls): string {
  const { TELLTALE_API_PUBLIC_URL: publicUrl, TELLTALE_API_INGEST_URL: internalUrl } = config;
  if (config.TELLTALE_API_INGEST_PUBLIC_URL !== undefined) return config.TELLTALE_API_INGEST_PUBLIC_URL;
  // The host guard admits only the public host and loopback names.
  const reached = new URL(`http://${host ?? '127.0.0.1'}`);
  const url =
    publicUrl !== undefined && new URL(publicUrl).hostname === reached.hostname ? new URL(publicUrl) : reached;
  url.port = (internalUrl && new URL(internalUrl).port) || String(SERVICES.ingest.port);
  return url.origin;
}

/** A device is rarely on the browser's machine, so it gets the LAN address even if the console was opened on loopback. */
export function ingestAddressForDevices(host: string | undefined, config: IngestUrls): IngestAddress {
  const publicUrl = URL.parse(config.TELLTALE_API_PUBLIC_URL ?? '');
  return {
    url: ingestUrlFor(publicUrl?.protocol === 'http:' ? publicUrl.host : host, config),
    is_configured: config.TELLTALE_API_INGEST_PUBLIC_URL !== undefined,
  };
}
