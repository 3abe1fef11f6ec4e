import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { SMTPServer, type SMTPServerOptions } from 'smtp-server';

export interface ReceivedMail {
  readonly recipients: readonly string[];
  /** By their names in small letters, unfolded, in their order. */
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly source: string;
}

export type MailReply = 'take' | 'refuse' | 'never';

/** A mail server that keeps what comes. */
export class MailServer implements AsyncDisposable {
  readonly mails: ReceivedMail[] = [];
  /** How often somebody has connected. */
  connections = 0;
  /** What the next messages are answered; `take` once there is none left. `never` keeps its sender waiting, and the mail. */
  readonly replies: MailReply[] = [];
  readonly #server: SMTPServer;
  #port = 0;

  /** @param options replace the defaults, to add TLS, logins or rejections */
  constructor(options: SMTPServerOptions = {}) {
    this.#server = this.#create(options);
    // A client that rejects the certificate resets the connection.
    this.#server.on('error', () => undefined);
  }

  get port(): number {
    return this.#port;
  }

  async start(port = 0): Promise<this> {
    this.#server.listen(port, '127.0.0.1');
    await once(this.#server.server, 'listening');
    this.#port = (this.#server.server.address() as AddressInfo).port;
    return this;
  }

  /** Message-IDs of all that has come. */
  get ids(): readonly string[] {
    return this.mails.map(({ headers }) => headers.find(([name]) => name === 'message-id')?.[1] ?? '');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }

  #create(options: SMTPServerOptions): SMTPServer {
    return new SMTPServer({
      disabledCommands: ['AUTH', 'STARTTLS'],
      closeTimeout: 100,
      onConnect: (_session, callback) => {
        this.connections += 1;
        callback();
      },
      onData: (stream, session, callback) => {
        const chunks: Buffer[] = [];
        stream.on('data', (chunk: Buffer) => chunks.push(chunk));
        stream.on('end', () => {
          const reply = this.replies.shift() ?? 'take';
          if (reply === 'refuse') return callback(Object.assign(new Error('not now'), { responseCode: 451 }));
          const source = Buffer.concat(chunks).toString();
          const recipients = session.envelope.rcptTo.map(({ address }) => address);
          this.mails.push({ recipients, headers: parseHeaders(source), source });
          if (reply === 'take') callback();
        });
      },
      ...options,
    });
  }
}

/** An error that makes the server send this reply, such as `550 5.1.1 No such user`. */
export const smtpReply = (reply: string): Error =>
  Object.assign(new Error(reply.slice(4)), { responseCode: Number(reply.slice(0, 3)) });

function parseHeaders(source: string): ReceivedMail['headers'] {
  const [head = ''] = source.split('\r\n\r\n', 1);
  return head
    .replace(/\r\n[ \t]+/g, ' ')
    .split('\r\n')
    .map((line) => [line.slice(0, line.indexOf(':')).toLowerCase(), line.slice(line.indexOf(':') + 1).trim()]);
}
