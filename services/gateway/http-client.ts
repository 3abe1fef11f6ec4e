import { Agent as HttpAgent, request as httpRequest, type IncomingHttpHeaders, type RequestOptions } from 'node:http';
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https';
import type { PeerCertificate } from 'node:tls';
import { urlToHttpOptions } from 'node:url';
import { z } from 'zod';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';
import { errorCodeOf } from './data-directory.ts';

/** Ingest closes idle connections after 8 s at the earliest. */
const IDLE_MS = 5000;
const MAX_REPLY_BYTES = 8 * 1024 * 1024;

export interface HttpRequest {
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** With a body the method is POST. */
  readonly body?: string;
  readonly timeoutMs: number;
}

export interface HttpReply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

const problemSchema = z.object({
  code: z.string(),
  detail: z.string().optional(),
  server_time: z.number().optional(),
  errors: z.array(z.object({ pointer: z.string().default(''), detail: z.string().default('') })).optional(),
});
export type Problem = z.output<typeof problemSchema>;

/** Undefined if the reply is not from Telltale, such as a proxy's error page. */
export const problemOf = ({ text }: HttpReply): Problem | undefined => parseJsonWithSchema(problemSchema, text);

export const joinUrl = (base: string, path: string): string => base.replace(/\/+$/, '') + path;

/** Names the cause and the fix of a failed connection. */
export function explainNetworkError(error: unknown, certificateFix: string): string {
  const code = errorCodeOf(error);
  if (code === 'ECONNREFUSED') return 'connection refused: check the address and port, and that the server is running';
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return 'host name not found: check its spelling and DNS';
  if (code === 'ETIMEDOUT') return 'no reply in time: check the network and firewall';
  if (code === 'CERT_NOT_YET_VALID' || code === 'CERT_HAS_EXPIRED') {
    return `certificate not valid now (${code}): check this machine's clock and the certificate's dates`;
  }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const { cert } = error as { readonly cert?: Partial<PeerCertificate> };
    const names = cert?.subjectaltname?.replaceAll(/DNS:|IP Address:/g, '') ?? cert?.subject?.CN;
    return `the certificate is for another host: use a name that is in it (${String(names ?? 'it has none').slice(0, 120)})`;
  }
  if (/CERT|SIGNATURE/.test(code)) return `certificate not trusted (${code}): ${certificateFix}`;
  if (/EPROTO|SSL/.test(code)) return `TLS handshake failed (${code}): check that this port uses TLS`;
  return `connection failed (${code}): check the network`;
}

export const explainHttpError = (url: string, error: unknown): string =>
  `cannot reach ${url}: ${explainNetworkError(error, 'set NODE_EXTRA_CA_CERTS to the CA file')}`;

/** Uses node:http, because `fetch` needs several times its CPU time and memory. */
export class HttpClient {
  readonly #http = new HttpAgent({ keepAlive: true, timeout: IDLE_MS });
  readonly #https = new HttpsAgent({ keepAlive: true, timeout: IDLE_MS });
  #latest: { readonly url: string; readonly parts: RequestOptions } | undefined;

  request({ url, headers = {}, body, timeoutMs }: HttpRequest): Promise<HttpReply> {
    return new Promise((resolve, reject) => {
      const [send, agent] = url.startsWith('https:') ? [httpsRequest, this.#https] : [httpRequest, this.#http];
      const { protocol, hostname, port, path, auth } = this.#partsOf(url);
      const method = body === undefined ? 'GET' : 'POST';
      const request = send({ protocol, hostname, port, path, auth, method, headers, agent }, (response) => {
        const chunks: Buffer[] = [];
        let bytes = 0;
        response.on('data', (chunk: Buffer) => {
          bytes += chunk.length;
          if (bytes > MAX_REPLY_BYTES) abort('EMSGSIZE');
          else chunks.push(chunk);
        });
        response.on('error', reject);
        response.on('end', () => {
          const text = Buffer.concat(chunks).toString();
          resolve({ status: response.statusCode ?? 0, headers: response.headers, text });
        });
      });
      const abort = (code: string) => request.destroy(Object.assign(new Error(code), { code }));
      const timer = setTimeout(abort, timeoutMs, 'ETIMEDOUT');
      request.on('close', () => clearTimeout(timer));
      request.on('error', reject);
      request.end(body);
    });
  }

  /** Given a URL, node:http parses it for each request, and copies all its parts several times. */
  #partsOf(url: string): RequestOptions {
    if (this.#latest?.url !== url) this.#latest = { url, parts: urlToHttpOptions(new URL(url)) };
    return this.#latest.parts;
  }

  /** Fails the requests in flight. The client stays usable. */
  closeConnections(): void {
    this.#http.destroy();
    this.#https.destroy();
  }
}
