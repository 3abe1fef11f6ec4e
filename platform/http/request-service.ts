import { request as requestHttp, type ClientRequest, type RequestOptions } from 'node:http';
import { request as requestHttps } from 'node:https';
import { isIP } from 'node:net';
import type { ServiceCertificate } from './service-certificate.ts';

/** Starts a request to another service. Over `https:` it uses our client certificate and CA, if configured. */
export function startServiceRequest(
  url: URL,
  options: RequestOptions,
  certificate: Pick<ServiceCertificate, 'current'> | undefined,
): ClientRequest {
  if (url.protocol !== 'https:') return requestHttp(url, options);
  const host = url.hostname.replace(/^\[|\]$/g, '');
  // Take the TLS server name from the URL, not from the `Host` header, which may be a proxied client's.
  return requestHttps(url, { ...options, servername: isIP(host) === 0 ? host : '', ...certificate?.current });
}

/** Sends a GET and returns the status code; undefined on a network error or timeout. */
export async function fetchServiceStatus(
  url: URL,
  { headers, withinMs }: { readonly headers?: Readonly<Record<string, string>>; readonly withinMs: number },
  certificate: Pick<ServiceCertificate, 'current'> | undefined,
): Promise<number | undefined> {
  return await new Promise((resolve) => {
    const request = startServiceRequest(url, { headers: { ...headers } }, certificate);
    const timer = setTimeout(() => request.destroy(), withinMs);
    request.on('response', (response) => {
      response.on('error', () => undefined).resume();
      resolve(response.statusCode);
    });
    request.on('error', () => resolve(undefined));
    request.on('close', () => {
      clearTimeout(timer);
      resolve(undefined);
    });
    request.end();
  });
}
