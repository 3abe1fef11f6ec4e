import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { createInterface } from 'node:readline';
import { z } from 'zod';
import { startLoopbackServer } from '../../../testbed/stack/loopback-server.ts';
import { ntfyArguments } from '../../../testbed/stack/ntfy-arguments.ts';

const eventSchema = z.object({ event: z.string(), title: z.string().default(''), message: z.string().default('') });

export interface PhoneMessage {
  readonly atMs: number;
  readonly title: string;
  readonly text: string;
}

/** Starts an ntfy server, and subscribes to one of its topics as the app does. */
export async function openPhone(program: string) {
  const server = await startLoopbackServer({
    program,
    args: ntfyArguments,
    env: { NTFY_VISITOR_REQUEST_LIMIT_EXEMPT_HOSTS: '127.0.0.1' },
    readyPath: '/v1/health',
  });
  const url = `${server.origin}/phone`;
  const messages: PhoneMessage[] = [];
  const [stream] = (await once(get(`${url}/json`), 'response')) as [IncomingMessage];
  createInterface(stream).on('line', (line) => {
    const { event, title, message: text } = eventSchema.parse(JSON.parse(line));
    if (event === 'message') messages.push({ atMs: Date.now(), title, text });
  });
  const close = async (): Promise<void> => {
    stream.destroy();
    await server[Symbol.asyncDispose]();
  };
  return { url, messages, [Symbol.asyncDispose]: close };
}
