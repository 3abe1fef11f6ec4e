import type { EnvHttpProxyAgent } from 'undici';
import type { HealthReport } from '../../../control/system/health/report.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { loadUndici } from '../../../platform/sending/web/load-undici.ts';
import type { NotifierConfig } from '../config.ts';

/** Healthchecks.io rejects more than five pings a minute. */
const CHECKS_PER_CALL = 3;
const TIMEOUT_MS = 5000;

/**
 * True if the probe passed, nothing is stuck, and no rule depends on failing channels (which could not carry admin
 * notices either).
 */
export const isPipelineWorking = ({ snapshot, findings }: HealthReport): boolean =>
  snapshot.platform.every(({ level }) => level === 'warning') &&
  !findings.some(({ code }) => code === 'channels-failing');

/** A dead man's switch: the receiver raises the alarm when the calls stop. */
export class HeartbeatPinger {
  readonly #url: string;
  readonly #log: Logger;
  /** Not subject to the webhook address guard: the URL is a server setting and may be on a private network. */
  readonly #agent: EnvHttpProxyAgent;
  #checksUntilCall = 0;
  #isFailing = false;

  constructor(url: string, config: NotifierConfig, log: Logger) {
    const { TELLTALE_NOTIFIER_HTTP_PROXY: proxy = '', TELLTALE_NOTIFIER_NO_PROXY: noProxy = '' } = config;
    this.#url = url;
    this.#log = log;
    const { EnvHttpProxyAgent } = loadUndici();
    this.#agent = new EnvHttpProxyAgent({ httpProxy: proxy, httpsProxy: proxy, noProxy });
  }

  async beat(report: HealthReport): Promise<void> {
    this.#checksUntilCall -= 1;
    if (this.#checksUntilCall > 0 || !isPipelineWorking(report)) return;
    const failure = await this.#call();
    // Do not log the URL: it is a secret.
    if (failure !== undefined && !this.#isFailing) this.#log.warn({ failure }, 'the heartbeat URL cannot be called');
    this.#isFailing = failure !== undefined;
    if (failure === undefined) this.#checksUntilCall = CHECKS_PER_CALL;
  }

  async close(): Promise<void> {
    await this.#agent.destroy();
  }

  async #call(): Promise<string | undefined> {
    try {
      const { statusCode, body } = await loadUndici().request(this.#url, {
        dispatcher: this.#agent,
        signal: AbortSignal.timeout(TIMEOUT_MS),
      });
      await body.dump();
      return statusCode < 300 ? undefined : `status ${statusCode}`;
    } catch (error) {
      return (error as { readonly code?: string }).code ?? 'no reply';
    }
  }
}
