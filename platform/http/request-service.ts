import { request as requestHttp, type ClientRequest, type IncomingMessage, type RequestOptions } from 'node:http';
import { request as requestHttps } from 'node:https';
import { isIP } from 'node:net';
import { text as readText } from 'node:stream/consumers';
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

/**
 * Sends one request and reads the whole reply, without following redirects. It rejects on a network error or an abort.
 * Use it instead of `fetch`, whose implementation and WebAssembly parser stay in memory after the first call.
 */
export async function fetchText(
  url: URL | string,
  { body, ...options }: Pick<RequestOptions, 'method' | 'headers' | 'signal'> & { readonly body?: string } = {},
): Promise<{ readonly status: number; readonly text: string }> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    startServiceRequest(new URL(url), options, undefined).on('response', resolve).on('error', reject).end(body);
  });
  return { status: response.statusCode ?? 0, text: await readText(response) };
}
