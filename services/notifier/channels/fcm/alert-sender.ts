import type { Sent } from '../../../../platform/sending/sent.ts';
import type { AlertAllowance } from './alert-allowance.ts';
import { alertMessage, type AlertPush } from './alert-message.ts';
import type { FcmApi } from './fcm-api.ts';

/**
 * Sends alerts other than earthquakes. Beyond the allowance, Android gets them only as data, and one notification for
 * all of them follows as soon as the allowance permits.
 */
export class FcmAlertSender {
  readonly #allowance: AlertAllowance;
  /** The timer of each channel that owes a summary. */
  readonly #summaries = new Map<string, NodeJS.Timeout>();

  constructor(allowance: AlertAllowance) {
    this.#allowance = allowance;
  }

  async send(api: FcmApi, channel: string, push: AlertPush): Promise<Sent> {
    const { data_only: isDataOnly, service_account: account } = push.settings;
    const waitMs = isDataOnly ? 0 : await this.#allowance(account.project_id);
    const { sent } = await api.send(() => alertMessage(push, waitMs === 0 ? 'alert' : 'hidden'));
    if (sent.ok && waitMs > 0 && push.content.alert.state === 'active')
      this.#summariseAfter(waitMs, api, channel, push);
    return sent;
  }

  close(): void {
    for (const timer of this.#summaries.values()) clearTimeout(timer);
  }

  #summariseAfter(waitMs: number, api: FcmApi, channel: string, latest: AlertPush): void {
    const summarise = async (): Promise<void> => {
      this.#summaries.delete(channel);
      const furtherMs = await this.#allowance(latest.settings.service_account.project_id);
      if (furtherMs > 0) this.#summariseAfter(furtherMs, api, channel, latest);
      else await api.send(() => alertMessage(latest, 'summary'));
    };
    clearTimeout(this.#summaries.get(channel));
    this.#summaries.set(channel, setTimeout(() => void summarise(), waitMs).unref());
  }
}
