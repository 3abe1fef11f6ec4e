import type { Socket } from 'node:net';
import { domainToASCII } from 'node:url';
import type * as Nodemailer from 'nodemailer';
import type { SendResultsByAddress } from '../../../core/notifications/delivery.ts';
import { lazyPackage } from '../../lifecycle/lazy-package.ts';
import { RecipientDeliveryTracker, recipientLabel } from '../address-results.ts';
import type { OutboundProxy } from '../outbound-proxy.ts';
import type { Sent } from '../sent.ts';
import {
  classifySmtpConnectError,
  classifySmtpSendError,
  type SmtpErrorContext,
  type SmtpError,
} from './explain-smtp.ts';
import type { OAuthTokenCache } from './oauth-tokens.ts';

export const loadNodemailer = lazyPackage<typeof Nodemailer>('nodemailer');

interface MailServer {
  readonly host: string;
  readonly port: number;
  readonly security: 'tls' | 'starttls' | 'none';
  readonly ca?: string | null | undefined;
  readonly user: string | null;
  readonly password: string | null;
  /** OAuth 2 tokens to use instead of the password. */
  readonly tokens: OAuthTokenCache | undefined;
  /** Our name in EHLO. */
  readonly clientName: string;
  readonly connections: number;
  readonly proxy: OutboundProxy | undefined;
}

const CONNECT_TIMEOUT_MS = 10_000;
const SOCKET_TIMEOUT_MS = 20_000;

function openTransport(server: MailServer) {
  const { host, port, security, ca, user, password, tokens, proxy } = server;
  const transport = loadNodemailer().createTransport({
    pool: true,
    maxConnections: server.connections,
    // One requeue covers a pooled connection that the server has just closed. The caller handles other retries.
    maxRequeues: 1,
    name: server.clientName,
    host,
    port,
    secure: security === 'tls',
    requireTLS: security === 'starttls',
    ignoreTLS: security === 'none',
    ...(ca && { tls: { ca } }),
    ...(user !== null && { auth: tokens === undefined ? { user, pass: password ?? '' } : { type: 'OAuth2', user } }),
    ...(proxy?.appliesTo(host) === true && {
      getSocket: (_options: unknown, callback: (error: Error | null, socket?: { connection: Socket }) => void) => {
        proxy.tunnel(host, port).then((connection) => callback(null, { connection }), callback);
      },
    }),
    connectionTimeout: CONNECT_TIMEOUT_MS,
    greetingTimeout: CONNECT_TIMEOUT_MS,
    socketTimeout: SOCKET_TIMEOUT_MS,
    // Message content must never make us read a file or fetch a URL.
    disableFileAccess: true,
    disableUrlAccess: true,
  });
  if (tokens !== undefined) {
    transport.set('oauth2_provision_cb', (_user, isRejected, callback) => {
      // The expiry in the past turns off nodemailer's cache for each connection.
      tokens.get(isRejected).then((token) => callback(null, token, 1), callback);
    });
  }
  return transport;
}

const INTERVAL_MS = 30 * 60_000;
const FIRST_BACKOFF_MS = 60_000;

/** When a health check may log in. Providers throttle or lock accounts that log in every few seconds. */
class LoginSchedule {
  #nextMs = 0;
  #failures = 0;
  /** The result of the last login, if it failed. */
  failure: Sent | undefined;

  get isDue(): boolean {
    return Date.now() >= this.#nextMs;
  }

  record(login: Sent): void {
    this.failure = login.ok ? undefined : login;
    this.#failures = login.ok ? 0 : this.#failures + 1;
    const waitMs = login.ok ? INTERVAL_MS : Math.min(FIRST_BACKOFF_MS * 2 ** (this.#failures - 1), INTERVAL_MS);
    this.#nextMs = Date.now() + waitMs;
  }
}

export interface OutgoingEmail {
  /** Local part of the `Message-ID`; the same for every attempt. */
  readonly id: string;
  /** Domain of the `Message-ID`. */
  readonly domain: string;
  readonly from: { readonly name: string; readonly address: string };
  readonly to: readonly string[];
  /** Results of earlier attempts. */
  readonly addresses?: SendResultsByAddress | undefined;
  readonly subject: string;
  readonly text: string;
  readonly html: string;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly images?: readonly { readonly id: string; readonly name: string; readonly png: Buffer }[];
  /** One-click unsubscribe URL (RFC 8058). */
  readonly unsubscribeUrl?: string | undefined;
}

type Transport = ReturnType<typeof openTransport>;

export class SmtpSender implements Disposable {
  readonly #server: MailServer;
  readonly #transport: Transport;
  /** Transport without credentials, for health checks. */
  readonly #probe: Transport;
  readonly #logins = new LoginSchedule();
  /** Message-IDs in flight whose connection is past the login, which nodemailer's errors do not indicate. */
  readonly #offered = new Set<unknown>();
  #wasUnreachable = false;

  constructor(server: MailServer) {
    this.#server = server;
    this.#transport = openTransport(server);
    this.#probe = openTransport({ ...server, user: null, tokens: undefined });
    this.#transport.use('stream', ({ data, message }, done) => {
      message.processFunc((stream) => {
        this.#offered.add(data.messageId);
        return stream;
      });
      done();
    });
  }

  async send(mail: OutgoingEmail): Promise<Sent> {
    const tracker = new RecipientDeliveryTracker(mail.id, mail.addresses);
    const pending = tracker.pending(mail.to);
    if (pending.length === 0) return tracker.result();
    const messageId = `<${mail.id}@${mail.domain}>`;
    let rejections: readonly SmtpError[];
    try {
      rejections = (await this.#transport.sendMail(toOptions(mail, messageId, pending))).rejectedErrors ?? [];
    } catch (thrown) {
      const error = thrown as SmtpError;
      if (!this.#offered.has(messageId)) return this.#recordConnectFailure(error);
      if (error.command !== 'RCPT TO' || error.rejectedErrors === undefined) {
        return classifySmtpSendError(error, this.#context);
      }
      rejections = error.rejectedErrors;
    } finally {
      this.#offered.delete(messageId);
    }
    this.#logins.record({ ok: true });
    for (const address of pending) {
      const rejection = rejections.find(({ recipient = '' }) => normalize(recipient) === normalize(address));
      const sent = rejection === undefined ? { ok: true as const } : classifySmtpSendError(rejection, this.#context);
      tracker.record(address, sent, recipientLabel(address, mail.to));
    }
    return tracker.result();
  }

  /**
   * Connects on every call, but logs in only when due. Returns undefined if the result is inconclusive: connecting
   * without a login must not clear a login failure that another process saw.
   */
  async check(): Promise<Sent | undefined> {
    const logsIn = this.#server.user === null || this.#logins.isDue;
    try {
      await (logsIn ? this.#transport : this.#probe).verify();
    } catch (error) {
      return this.#recordConnectFailure(error as SmtpError);
    }
    if (logsIn) this.#logins.record({ ok: true });
    const isConclusive = logsIn || this.#wasUnreachable;
    this.#wasUnreachable = false;
    return this.#logins.failure ?? (isConclusive ? { ok: true } : undefined);
  }

  [Symbol.dispose](): void {
    this.#transport.close();
    this.#probe.close();
  }

  get #context(): SmtpErrorContext {
    const { host, password, tokens } = this.#server;
    return { host, secrets: [password, ...(tokens?.secrets ?? [])] };
  }

  #recordConnectFailure(error: SmtpError): Sent {
    const sent = classifySmtpConnectError(error, this.#context);
    if (error.code === 'EAUTH') this.#logins.record(sent);
    else this.#wasUnreachable = true;
    return sent;
  }
}

/** nodemailer converts international domains to Punycode, and may quote the local part. */
function normalize(address: string): string {
  const at = address.lastIndexOf('@');
  const domain = address.slice(at + 1);
  return `${address.slice(0, at).replaceAll('"', '')}@${domainToASCII(domain) || domain}`.toLowerCase();
}

function toOptions(mail: OutgoingEmail, messageId: string, pending: readonly string[]) {
  const { from, to, subject, text, html, headers, images = [], unsubscribeUrl } = mail;
  const mailboxes = (addresses: readonly string[]) => addresses.map((address) => ({ name: '', address }));
  return {
    messageId,
    from,
    to: mailboxes(to),
    envelope: { from: from.address, to: mailboxes(pending) },
    subject,
    text,
    html,
    attachments: images.map((image) => ({
      cid: image.id,
      filename: image.name,
      content: image.png,
      contentType: 'image/png',
      contentDisposition: 'inline' as const,
    })),
    headers: {
      ...headers,
      // Suppresses out-of-office replies (RFC 3834).
      'Auto-Submitted': 'auto-generated',
      ...(unsubscribeUrl !== undefined && {
        'List-Unsubscribe': `<${unsubscribeUrl}>`,
        'List-Unsubscribe-Post': 'List-Unsubscribe=One-Click',
      }),
    },
  };
}
