import { recipientLabel } from '../../../platform/sending/address-results.ts';
import { sendFailure, type Sent } from '../../../platform/sending/sent.ts';
import type { HttpReply } from '../../../platform/sending/web/http-reply.ts';

/** Errors that block the sender rather than one recipient. */
const SENDER_ERRORS = new Map<unknown, string>([
  [30_002, 'the Twilio account is suspended'],
  [30_032, 'verify the toll-free number with Twilio'],
  [30_034, 'register the number for US A2P 10DLC'],
]);
const CALL_FAILURE = 'Twilio could not connect the call: check the number, and see its call log';
/** Longer than the validity period. Some carriers never send a receipt. */
const FOLLOW_FOR_MS = 15 * 60_000;

/** Final statuses that show no fault of the channel: a person may be busy, or not answer. */
const SETTLED = new Set<unknown>(['delivered', 'completed', 'busy', 'no-answer', 'canceled']);

type FetchStatus = () => Promise<HttpReply | undefined>;

/** Follows one SMS or call to each of its recipients. Twilio's 201 says only that it has queued it. */
export class TwilioStatusTracker {
  readonly #recipients: readonly string[];
  readonly #isCall: boolean;
  readonly #untilMs = performance.now() + FOLLOW_FOR_MS;
  readonly #queued = new Map<string, FetchStatus>();
  /** Twilio's error code by recipient. */
  readonly #undelivered = new Map<string, unknown>();

  constructor(recipients: readonly string[], isCall: boolean) {
    this.#isCall = isCall;
    this.#recipients = [...new Set(recipients)];
  }

  get isPending(): boolean {
    return this.#queued.size > 0;
  }

  follow(to: string, fetchStatus: FetchStatus): void {
    this.#queued.set(to, fetchStatus);
  }

  /** Fetches the pending statuses. Returns a failure if any SMS or call is known to have failed. */
  async refresh(): Promise<Sent> {
    if (performance.now() > this.#untilMs) this.#queued.clear();
    await Promise.all(
      [...this.#queued].map(async ([to, fetchStatus]) => {
        const { status, error_code: code } = (await fetchStatus())?.json ?? {};
        const isUndelivered = status === 'undelivered' || status === 'failed';
        if (isUndelivered) this.#undelivered.set(to, code);
        if (isUndelivered || SETTLED.has(status)) this.#queued.delete(to);
      }),
    );
    const failures = [...this.#undelivered];
    const [to, code] = failures.find(([, each]) => SENDER_ERRORS.has(each)) ?? failures[0] ?? [];
    if (to === undefined) return { ok: true };
    const fix = SENDER_ERRORS.get(code);
    const reason = `Twilio could not deliver the SMS${typeof code === 'number' ? ` (error ${code})` : ''}`;
    const failure = this.#isCall ? CALL_FAILURE : `${reason}: ${fix ?? 'see its message log'}`;
    return fix !== undefined || failures.length === this.#recipients.length
      ? sendFailure(failure, 'channel', { isFinal: true })
      : sendFailure(`${recipientLabel(to, this.#recipients)}: ${failure}`, 'recipient', { isFinal: true });
  }
}
