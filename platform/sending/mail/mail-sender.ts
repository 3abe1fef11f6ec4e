import { createTransport } from 'nodemailer';
import { failed, type Sent } from '../sent.ts';

export interface MailServer {
  readonly host: string;
  readonly port: number;
  readonly security: 'tls' | 'starttls' | 'none';
  readonly user: string | null;
  readonly password: string | null;
}

export interface Mail {
  /** The first part of its `Message-ID`, the same at each attempt. */
  readonly id: string;
  /** The second part: a name of the platform. */
  readonly domain: string;
  readonly from: { readonly name: string; readonly address: string };
  readonly to: readonly string[];
  readonly subject: string;
  readonly text: string;
  readonly html: string;
  readonly images?: readonly { readonly id: string; readonly name: string; readonly png: Buffer }[];
  /** Address of a page that ends these mails, by one click too (RFC 8058). */
  readonly leaveUrl?: string | undefined;
}

const CONNECT_TIMEOUT_MS = 10_000;
const SILENCE_TIMEOUT_MS = 20_000;
const CONNECTIONS = 4;

/** Sends mails by one server, on connections that stay open for the next ones. */
export class MailSender implements Disposable {
  readonly #server: MailServer;
  readonly #transport: ReturnType<typeof openTransport>;

  constructor(server: MailServer) {
    this.#server = server;
    this.#transport = openTransport(server);
  }

  async send({ id, domain, from, to, subject, text, html, images = [], leaveUrl }: Mail): Promise<Sent> {
    try {
      await this.#transport.sendMail({
        messageId: `<${id}@${domain}>`,
        ...{ from, subject, text, html },
        to: to.map((address) => ({ name: '', address })),
        attachments: images.map((image) => ({
          ...{ cid: image.id, filename: image.name, content: image.png, contentType: 'image/png' },
          contentDisposition: 'inline' as const,
        })),
        headers: {
          // No answer of somebody who is away (RFC 3834).
          'Auto-Submitted': 'auto-generated',
          ...(leaveUrl !== undefined && {
            'List-Unsubscribe': `<${leaveUrl}>`,
            'List-Unsubscribe-Post': 'List-Unsubscribe=One-Click',
          }),
        },
      });
      return { ok: true };
    } catch (error) {
      return this.#explain(error);
    }
  }

  /** Whether the server answers and lets us in; nothing is sent. */
  async check(): Promise<Sent> {
    try {
      await this.#transport.verify();
      return { ok: true };
    } catch (error) {
      return this.#explain(error);
    }
  }

  [Symbol.dispose](): void {
    this.#transport.close();
  }

  #explain(error: unknown): Sent {
    const { code, responseCode, command } = error as { code?: string; responseCode?: number; command?: string };
    const { host } = this.#server;
    if (code === 'EAUTH') return failed(`${host} refuses the user or the password`, 'channel');
    if (code === 'ETLS') return failed(`${host} does not speak TLS as it should`, 'channel');
    if (responseCode !== undefined && command !== 'CONN') {
      const isFinal = responseCode >= 500;
      if (command === 'MAIL FROM')
        return failed(`${host} refuses our address as the sender (${responseCode})`, 'channel');
      if (responseCode === 452 || responseCode === 552)
        return failed(`the mailbox is full (${responseCode})`, 'recipient');
      const what = command === 'DATA' ? 'the message' : 'the address of the recipient';
      return failed(`${host} refuses ${what} (${responseCode})`, 'recipient', { isFinal });
    }
    const why = code === 'EDNS' || code === 'ENOTFOUND' ? 'is not known: is its name right?' : 'does not answer';
    return failed(`${host} ${why}`, 'channel', { isAtConnect: true });
  }
}

function openTransport({ host, port, security, user, password }: MailServer) {
  return createTransport({
    pool: true,
    maxConnections: CONNECTIONS,
    ...{ host, port, secure: security === 'tls', requireTLS: security === 'starttls' },
    ignoreTLS: security === 'none',
    ...(user !== null && { auth: { user, pass: password ?? '' } }),
    connectionTimeout: CONNECT_TIMEOUT_MS,
    greetingTimeout: CONNECT_TIMEOUT_MS,
    socketTimeout: SILENCE_TIMEOUT_MS,
    // A mail names no files and no addresses that we would fetch.
    disableFileAccess: true,
    disableUrlAccess: true,
  });
}
