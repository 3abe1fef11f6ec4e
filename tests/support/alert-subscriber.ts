import { once } from 'node:events';
import { WebSocket } from 'ws';
import {
  alertMessageSchema,
  streamServerMessageSchema,
  ALERT_STREAM_SUBPROTOCOL,
  type AlertMessage,
  type StreamClientMessage,
  type StreamServerMessage,
} from '../../contracts/alerts/alert-stream.ts';
import { capStatusSchema } from '../../core/alerts/alert.ts';
import { eventually } from './eventually.ts';

const CONNECT_DEADLINE_MS = 20_000;
const CONNECT_ATTEMPTS = 2;

/** Alerts of every status. */
export const ALL = [{ status: [...capStatusSchema.options] }];

/** A client of `/ws/alerts` that keeps what it gets, as it came, and says only what it is told to say. */
export class AlertSubscriber {
  readonly socket: WebSocket;
  /** The alerts, as text. */
  readonly frames: string[] = [];
  /** All that is no alert. */
  readonly others: StreamServerMessage[] = [];
  /** Resolves with the close code, 1006 for a connection that broke. */
  readonly closed: Promise<number>;
  /** Resolves with false if the connection ends before its first message. */
  readonly greeted: Promise<boolean>;

  constructor(socket: WebSocket) {
    this.socket = socket;
    socket.on('message', (data: Buffer) => {
      const text = data.toString('utf8');
      if (text.startsWith('{"type":"alert"')) this.frames.push(text);
      else this.others.push(streamServerMessageSchema.parse(JSON.parse(text)));
    });
    socket.on('error', () => undefined);
    this.closed = new Promise((resolve) => socket.once('close', resolve));
    this.greeted = new Promise((resolve) => {
      socket.once('message', () => resolve(true));
      socket.once('close', () => resolve(false));
    });
  }

  get alerts(): readonly AlertMessage[] {
    return this.frames.map((frame) => alertMessageSchema.parse(JSON.parse(frame)));
  }

  get cursors(): readonly string[] {
    return this.alerts.map(({ cursor }) => cursor);
  }

  say(message: StreamClientMessage | Readonly<Record<string, unknown>>): void {
    this.socket.send(JSON.stringify(message));
  }

  /** The last message of this type, once there is one. */
  async told<Type extends StreamServerMessage['type']>(
    type: Type,
  ): Promise<Extract<StreamServerMessage, { type: Type }>> {
    return await eventually(() => {
      const message = this.others.findLast((other) => other.type === type);
      if (message === undefined) throw new Error(`no ${type}, only ${this.others.map((other) => other.type).join()}`);
      return message as Extract<StreamServerMessage, { type: Type }>;
    });
  }

  [Symbol.dispose](): void {
    this.socket.terminate();
  }
}

/**
 * Connected and greeted, but not subscribed. Connects a second time if uWebSockets drops the socket during its upgrade
 * (see `DeferredOpenHandler`), as a real client would.
 */
export async function openSubscriber(
  url: string,
  protocols: readonly string[] = [ALERT_STREAM_SUBPROTOCOL],
  headers: Readonly<Record<string, string>> = {},
): Promise<AlertSubscriber> {
  for (let attempt = 0; attempt < CONNECT_ATTEMPTS; attempt++) {
    const subscriber = new AlertSubscriber(new WebSocket(url, [...protocols], { headers }));
    await once(subscriber.socket, 'open', { signal: AbortSignal.timeout(CONNECT_DEADLINE_MS) });
    if (await subscriber.greeted) return subscriber;
  }
  throw new Error(`${url} closed ${CONNECT_ATTEMPTS} connections before their first message`);
}

/** Live, with alerts of every status. */
export async function connectSubscriber(url: string, token?: () => Promise<string>): Promise<AlertSubscriber> {
  const subscriber = await openSubscriber(url);
  if (token !== undefined) subscriber.say({ type: 'authenticate', token: await token() });
  subscriber.say({ type: 'subscribe', filters: ALL });
  await subscriber.told('live');
  return subscriber;
}
