import { createHash, timingSafeEqual } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { listen } from '../../../platform/http/listen.ts';
import { MAX_MESSAGE_BYTES } from '../sources/decoder.ts';
import type { Input, MessageHandler } from './input.ts';

const MAX_CONNECTIONS = 64;
const REQUEST_TIMEOUT_MS = 10_000;

export interface WebhookOptions {
  readonly host: string;
  readonly port: number;
  readonly secret: string;
  readonly onMessage: MessageHandler;
}

const digest = (text: string): Buffer => createHash('sha256').update(text).digest();

/** Receives HTTP posts, such as those of LoRaWAN network servers. Responds with 202 once the readings are safe. */
export async function openWebhookInput({ host, port, secret, onMessage }: WebhookOptions): Promise<Input> {
  const expected = digest(secret);
  let error: string | null = null;

  const handle = (request: IncomingMessage, response: ServerResponse): void => {
    const refuse = (status: number, text: string) =>
      void response.writeHead(status, { 'content-type': 'text/plain', connection: 'close' }).end(`${text}\n`);
    const given = /^Bearer +(\S+)$/i.exec(request.headers.authorization ?? '')?.[1] ?? '';
    if (!timingSafeEqual(digest(given), expected)) {
      error = 'The last request was refused: it needs the header "Authorization: Bearer <webhook secret>"';
      return refuse(401, 'Send the header "Authorization: Bearer <webhook secret>".');
    }
    error = null;
    if (request.method !== 'POST') return refuse(405, 'Use POST.');
    const chunks: Buffer[] = [];
    let bytes = 0;
    const path = request.url ?? '/';
    request.on('data', (chunk: Buffer) => {
      if (bytes > MAX_MESSAGE_BYTES) return;
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes <= MAX_MESSAGE_BYTES) return;
      onMessage({ path, payload: Buffer.concat(chunks), isTruncated: true });
      refuse(413, `A message has at most ${MAX_MESSAGE_BYTES} bytes.`);
    });
    request.on('end', () => {
      if (bytes > MAX_MESSAGE_BYTES) return;
      void onMessage({ path, payload: Buffer.concat(chunks) })().then(() => response.writeHead(202).end());
    });
  };

  const timeouts = { requestTimeout: REQUEST_TIMEOUT_MS, connectionsCheckingInterval: REQUEST_TIMEOUT_MS / 2 };
  const server = createServer(timeouts, handle);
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
