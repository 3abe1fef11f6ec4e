import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { finished } from 'node:stream';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { listen } from '../../../platform/http/listen.ts';
import { requestTimeoutOptions } from '../../../platform/http/request-timeout.ts';
import { deviceOfPath, isWritePath } from '../sources/decoder.ts';
import { explainSizeLimit, isTooLarge, maxBytesOf } from '../sources/size-limits.ts';
import type { Input, MessageHandler } from './input.ts';
import { hasSecret, withoutLogin } from './webhook-login.ts';
import { INFLUX_VERSION, refusal, replyToMessage, replyToProbe, replyToQuery, type Reply } from './webhook-replies.ts';

const MAX_CONNECTIONS = 64;
const REQUEST_TIMEOUT_MS = 10_000;
/** collectd, wget and others send their password only after this. */
const CHALLENGE = 'Basic realm="Telltale gateway"';
const UNREAD_BODY: Body = { payload: Buffer.alloc(0), isTruncated: true };

export interface WebhookOptions {
  readonly host: string;
  readonly port: number;
  readonly secret: string;
  readonly onMessage: MessageHandler;
}

interface Body {
  readonly payload: Buffer;
  readonly isTruncated?: boolean;
}

/** Receives the HTTP posts of LoRaWAN network servers and plain senders. Responds once the readings are safe. */
export async function openWebhookInput({ host, port, secret, onMessage }: WebhookOptions): Promise<Input> {
  let error: string | null = null;

  /** @param inviteBody lets a client go on that has sent `Expect: 100-continue` */
  const handle = async (request: IncomingMessage, inviteBody?: () => void): Promise<Reply> => {
    const { method, url = '/', headers } = request;
    const [pathname = ''] = url.split('?');
    const query = new URLSearchParams(url.slice(pathname.length));
    const probe = method === 'GET' || method === 'HEAD' ? replyToProbe(pathname, query) : undefined;
    if (probe !== undefined) return probe;
    if (!hasSecret(secret, headers.authorization ?? '', query)) {
      error = 'The last request was refused: it needs the header "Authorization: Bearer <webhook secret>"';
      return refusal(
        url,
        401,
        'The secret is missing or wrong. Send the header "Authorization: Bearer <webhook secret>".',
      );
    }
    error = null;
    if (pathname === '/query' && query.has('q')) return replyToQuery(query.get('q') ?? '');
    if (method !== 'POST') return refusal(url, 405, 'Use POST.');
    const path = withoutLogin(url, query);
    const body = await readBody(request, path, inviteBody);
    if ('status' in body) return body;
    if (body.isTruncated === true || isTooLarge({ path, ...body })) {
      onMessage({ path, ...body, isTruncated: true });
      return refusal(path, 413, explainSizeLimit(path));
    }
    const statement = pathname === '/query' ? new URLSearchParams(body.payload.toString()).get('q') : null;
    if (statement !== null) return replyToQuery(statement);
    let reply: Reply = { status: 202 };
    await onMessage({
      path,
      ...body,
      onDecoded: (result, isAdopted) => (reply = replyToMessage(path, result, isAdopted)),
    })();
    return reply;
  };

  const server = createServer(requestTimeoutOptions(REQUEST_TIMEOUT_MS), (request, response) => {
    void handle(request).then((reply) => send(response, reply));
  });
  server.on('checkContinue', (request, response) => {
    void handle(request, () => response.writeContinue()).then((reply) => send(response, reply));
  });
  server.maxConnections = MAX_CONNECTIONS;
  await listen(server, { host, port, setting: '--webhook-port or --listen' });
  return {
    status: () => ({ kind: 'http', address: `${host}:${port}`, connected: true, error }),
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

/** The size limit applies both before and after decompression. */
async function readBody(request: IncomingMessage, path: string, inviteBody?: () => void): Promise<Body | Reply> {
  const maxBytes = maxBytesOf(path);
  if (Number(request.headers['content-length']) > maxBytes) return UNREAD_BODY;
  inviteBody?.();
  const body = await readBytes(request, maxBytes);
  const encoding = request.headers['content-encoding']?.toLowerCase() || 'identity';
  const isPlainSender = isWritePath(path) || deviceOfPath(path) !== '';
  if (!isPlainSender || encoding === 'identity' || body.isTruncated === true) return body;
  if (encoding !== 'gzip') return refusal(path, 415, 'Compress the body with gzip, or not at all.');
  try {
    return { payload: await promisify(gunzip)(body.payload, { maxOutputLength: maxBytes }) };
  } catch (error) {
    if (error instanceof RangeError) return UNREAD_BODY;
    return refusal(path, 400, 'The body is not valid gzip, which its Content-Encoding announces.');
  }
}

function readBytes(request: IncomingMessage, maxBytes: number): Promise<Body> {
  return new Promise((resolve) => {
    const chunks: Buffer[] = [];
    let bytes = 0;
    request.on('data', (chunk: Buffer) => {
      if (bytes > maxBytes) return;
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > maxBytes) resolve({ payload: Buffer.concat(chunks.splice(0)), isTruncated: true });
    });
    request.on('end', () => resolve({ payload: Buffer.concat(chunks.splice(0)) }));
  });
}

function send(response: ServerResponse, { status, body }: Reply): void {
  response.statusCode = status;
  if (status === 401) response.setHeader('www-authenticate', CHALLENGE);
  if (status === 200 || status === 204) response.setHeader('x-influxdb-version', INFLUX_VERSION);
  if (body === undefined) return void response.end();
  const isText = typeof body === 'string';
  const text = `${isText ? body : JSON.stringify(body)}\n`;
  response.setHeader('content-type', isText ? 'text/plain' : 'application/json');
  if (status <= 400) return void response.end(text);
  response.setHeader('connection', 'close').setHeader('content-length', Buffer.byteLength(text)).write(text);
  // Closing with unread data resets the connection, and a client that is still sending would never read the reply.
  finished(response.req.resume(), () => response.end());
}
