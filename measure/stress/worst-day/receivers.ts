import { z } from 'zod';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { WebhookReceiver } from '../webhook-receiver.ts';

const MAIL_MS = 100;
const postSchema = z.object({ data: z.object({ alert: z.object({ id: z.string(), version: z.int() }) }) });

export interface ReceivedWebhook {
  readonly id: string;
  readonly path: string;
  readonly alert: string;
  readonly version: number;
  /** Arrival time on the `performance.now()` clock. */
  readonly atMs: number;
}

export interface ReceivedEmail {
  readonly id: string;
  readonly to: string;
  /** Id of the first alert that the email links to; subscriber emails link to none. */
  readonly alert: string | undefined;
  /** True for a subscriber's last email about an earthquake. It replaces a warning that is still queued. */
  readonly isClosing: boolean;
  /** Time at which the SMTP server accepted the email. */
  readonly atMs: number;
}

/** A siren at `/siren`, a webhook that never replies at `/hanging`, and a mail server that takes 100 ms for each email. */
export class MockNotificationServers implements AsyncDisposable {
  readonly posts: ReceivedWebhook[] = [];
  readonly mails: ReceivedEmail[] = [];
  readonly #web = new WebhookReceiver((id, body, path) => {
    const { id: alert, version } = postSchema.parse(JSON.parse(body)).data.alert;
    this.posts.push({ id, path, alert, version, atMs: performance.now() });
  });
  readonly #smtp = new MailServer({
    disableReverseLookup: true,
    onData: (stream, session, accept) => {
      const chunks: Buffer[] = [];
      const to = session.envelope.rcptTo[0]?.address ?? '';
      stream.on('data', (chunk: Buffer) => chunks.push(chunk));
      stream.on('end', () => {
        const source = Buffer.concat(chunks).toString('latin1', 0, 10_000).replaceAll('=\r\n', '');
        const id = /^Message-ID:\s*<([^@]+)@/im.exec(source)?.[1] ?? '';
        const alert = /\/alerts\/([0-9a-f-]{36})/.exec(source)?.[1];
        const isClosing = !/^Subject: Earthquake near/m.test(source);
        setTimeout(() => {
          this.mails.push({ id, to, alert, isClosing, atMs: performance.now() });
          accept();
        }, MAIL_MS);
      });
    },
  });

  get webUrl(): string {
    return this.#web.url;
  }

  get mailPort(): number {
    return this.#smtp.port;
  }

  async start(): Promise<this> {
    await Promise.all([this.#web.start(), this.#smtp.start()]);
    return this;
  }

  /** Posts that carried an older version of an alert than an earlier post to the same receiver. */
  countOutOfOrder(): number {
    const newest = new Map<string, number>();
    return this.posts.filter(({ path, alert, version }) => {
      const before = newest.get(`${path} ${alert}`) ?? 0;
      newest.set(`${path} ${alert}`, Math.max(before, version));
      return version < before;
    }).length;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#web[Symbol.asyncDispose](), this.#smtp[Symbol.asyncDispose]()]);
  }
}
