import { setTimeout as delay } from 'node:timers/promises';
import { checkSelection } from '../../../control/fleet/records/select-series.ts';
import { loadChannels, type ChannelStores } from '../../../control/notifications/channels/stored-channel.ts';
import { findAuthor, loadSchedules } from '../../../control/notifications/reports/stored-schedule.ts';
import type { ReportSummary } from '../../../control/notifications/reports/summarise-period.ts';
import { coversZones } from '../../../control/zone-scope.ts';
import { sendFailure, type Sent } from '../../../platform/sending/sent.ts';
import { channelTraitsOf } from '../channels/channel-type.ts';
import type { ChannelTypeSender } from '../channels/type-definition.ts';
import { renderReportEmail } from './report-email.ts';

/** Much longer than an attempt can take. The email of a process that has died is sent when its claim ends. */
const CLAIM_MINUTES = 10;
const MAX_RETRY_MINUTES = 15;
/** Reports use at most this share of a channel's rate limit, and leave the rest to alerts. */
const RATE_SHARE = 0.1;

interface ClaimedEmail {
  readonly id: string;
  readonly schedule_id: string;
  readonly recipient: number;
  readonly summary: ReportSummary;
  readonly attempts: number;
}

/** Sends queued reports one at a time, outside the queue of alerts and on its own connections. */
export class ReportMailer {
  readonly #stores: ChannelStores;
  readonly #sender: ChannelTypeSender<'email'>;
  readonly #publicUrl: string;
  /** Kept until PostgreSQL has it, so that a failed write does not repeat the email. */
  #result: { readonly email: ClaimedEmail; readonly sent: Sent } | undefined;
  #pauseMs = 0;

  constructor(stores: ChannelStores, sender: ChannelTypeSender<'email'>, publicUrl: string) {
    [this.#stores, this.#sender, this.#publicUrl] = [stores, sender, publicUrl];
  }

  async pass(signal: AbortSignal): Promise<void> {
    await this.#record();
    while (!signal.aborted) {
      const { rows } = await this.#stores.database.query<ClaimedEmail>(
        `UPDATE report_emails SET due_at = now() + interval '${CLAIM_MINUTES} minutes', attempts = attempts + 1
         WHERE id = (SELECT id FROM report_emails WHERE due_at <= now() ORDER BY due_at, id LIMIT 1 FOR UPDATE SKIP LOCKED)
         RETURNING id, schedule_id, recipient, summary, attempts`,
      );
      const [email] = rows;
      if (email === undefined) return this.#sender.close?.();
      const sent = await this.#send(email).catch((error: unknown) => sendFailure(String(error), 'channel'));
      this.#result = { email, sent };
      await this.#record();
      await delay(this.#pauseMs, undefined, { signal });
    }
  }

  /** Checks the permissions again, because an email may have waited for days. */
  async #send({ id, schedule_id: scheduleId, recipient, summary }: ClaimedEmail): Promise<Sent> {
    const { database, keyRing } = this.#stores;
    const [schedule] = await loadSchedules(this.#stores, null, scheduleId);
    // An edit since the claim may have given this position to another recipient.
    const unmoved = await database.query('SELECT FROM report_emails WHERE id = $1 AND recipient = $2', [id, recipient]);
    if (unmoved.rowCount === 0) return sendFailure('its schedule was being edited', 'channel');
    const [channel] = await loadChannels(database, keyRing, [schedule?.channel ?? '']);
    const address = schedule?.recipients[recipient];
    if (schedule === undefined || address === undefined || channel?.configuration.kind !== 'email' || channel.disabled)
      return sendFailure('its channel is disabled: enable it', 'channel');
    const author = await findAuthor(this.#stores, schedule);
    const device = summary.devices.map((each) => each.id);
    const allowed = author.ok ? await checkSelection(database, author.value, { device }) : author;
    if (!allowed.ok) return sendFailure(allowed.error.detail, 'channel');
    if (!coversZones(channel.zones, schedule.zones))
      return sendFailure('its channel no longer serves all of its zones: edit the schedule', 'channel');
    const { rate } = channelTraitsOf(channel.configuration);
    this.#pauseMs = rate === undefined ? 0 : (rate.seconds * 1000) / (rate.count * RATE_SHARE);
    const sent = await this.#sender.send(
      { ...channel, configuration: channel.configuration },
      {
        id,
        purpose: 'summary',
        email: address,
        language: schedule.language,
        timeZone: schedule.time_zone,
        dueMs: Date.now(),
        routeName: null,
        pushTargets: [],
        contents: [],
        rendered: renderReportEmail(summary, { ...schedule, ...summary.calendar }, this.#publicUrl),
      },
    );
    // Errors are stored unencrypted, so they name a recipient by position.
    if (sent.ok || sent.concerns === 'channel') return sent;
    return { ...sent, failure: `recipient ${recipient + 1} of ${schedule.recipients.length}: ${sent.failure}` };
  }

  async #record(): Promise<void> {
    if (this.#result === undefined) return;
    const { email, sent } = this.#result;
    const { database } = this.#stores;
    if (sent.ok) {
      await database.query(
        `WITH sent AS (DELETE FROM report_emails WHERE id = $1) UPDATE report_schedules SET last_sent_at = now() WHERE id = $2`,
        [email.id, email.schedule_id],
      );
    } else {
      await database.query(
        `UPDATE report_emails SET failure = $3, due_at = now() + $4::int * interval '1 minute' WHERE id = $1 AND attempts = $2`,
        [
          email.id,
          email.attempts,
          sent.failure,
          sent.isFinal === true ? null : Math.min(email.attempts, MAX_RETRY_MINUTES),
        ],
      );
    }
    this.#result = undefined;
  }
}
