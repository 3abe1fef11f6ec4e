import { setTimeout as delay } from 'node:timers/promises';
import {
  GATEWAY_KEYS_PATH,
  GATEWAY_LIMITS,
  GATEWAY_SYNC_INTERVAL_S,
  GATEWAY_SYNC_PATH,
  gatewayKeysReplySchema,
  gatewaySyncReplySchema,
  type DroppedValues,
  type GatewayInventory,
  type GatewayStatus,
  type GatewaySyncReply,
  type GatewaySyncRequest,
} from '../../../contracts/protocol/gateway.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { errorCodeOf } from '../data-directory.ts';
import type { AdoptionChange, Adoptions } from './adoptions.ts';
import { CredentialRefused, type ApiClient } from './api-client.ts';

const REJECTED_KEY_RETRY_MS = 30_000;

export interface PlatformSyncOptions {
  readonly api: ApiClient;
  readonly adoptions: Adoptions;
  readonly nowUs: () => number;
  readonly status: () => GatewayStatus;
  readonly inventory: () => GatewayInventory;
  readonly droppedValues: () => DroppedValues;
  readonly misreadings: () => GatewaySyncRequest['misreadings'];
  readonly descriptions: () => GatewaySyncRequest['descriptions'];
  readonly names: () => Pick<GatewaySyncRequest, 'labels' | 'origins'>;
  readonly addressOf: (sensor: string) => string | undefined;
  readonly onAdoptions: (changes: readonly AdoptionChange[]) => void;
  /** Called with the metrics on which a rule was saved or enabled. */
  readonly onRulesChanged: (metrics: readonly string[]) => void;
  readonly onIngestUrl: (url: string) => Promise<void>;
  readonly log: Logger;
}

/** Reports to the API, fetches adoptions and registers their keys. Readings never depend on it. */
export class PlatformSync {
  /** Why the last round failed. */
  error: string | undefined = 'not connected yet';
  /** Why the platform refuses devices' keys. */
  keyErrors: string[] = [];
  readonly #options: PlatformSyncOptions;
  #revision: number | null = null;
  #sendsInventory = true;
  #previousRuleRevisions: GatewaySyncReply['rule_revisions'];
  #isUnsaved = false;
  #keysRetryAtMs = 0;

  constructor(options: PlatformSyncOptions) {
    this.#options = options;
  }

  /** @throws CredentialRefused when the gateway has been revoked */
  async run(signal: AbortSignal): Promise<void> {
    const isStopped = () => signal.aborted;
    while (!isStopped()) {
      try {
        await this.#sync();
        if (this.error !== undefined) this.#options.log.info('connected to the platform');
        this.error = undefined;
      } catch (error) {
        if (error instanceof CredentialRefused) throw error;
        if (isStopped()) return;
        const text = error instanceof CommandFailure ? error.message : `cannot save adoptions (${errorCodeOf(error)})`;
        if (text !== this.error) this.#options.log.warn(`${text}. Sensors that are already adopted keep working.`);
        this.error = text;
      }
      await delay(GATEWAY_SYNC_INTERVAL_S * 1000, undefined, { signal }).catch(() => undefined);
    }
  }

  async #sync(): Promise<void> {
    const { api, adoptions, status, inventory, addressOf, onAdoptions, onIngestUrl } = this.#options;
    const request: GatewaySyncRequest = {
      revision: this.#revision,
      status: status(),
      dropped_values: this.#options.droppedValues(),
      misreadings: this.#options.misreadings(),
      descriptions: this.#options.descriptions(),
      ...this.#options.names(),
      ...(this.#sendsInventory && { inventory: inventory() }),
    };
    // If the inventory is what fails, such as at a proxy's size limit, the next request still gets through.
    this.#sendsInventory = false;
    const reply = await api.post(GATEWAY_SYNC_PATH, request, gatewaySyncReplySchema);
    this.#sendsInventory = reply.send_inventory;
    this.#revision = reply.revision;
    if (adoptions.setVotingMetrics(reply.voting_metrics)) this.#isUnsaved = true;
    if (reply.adopted !== undefined || adoptions.learnAddresses(addressOf)) {
      onAdoptions(
        reply.adopted === undefined ? [] : adoptions.replace(reply.adopted, addressOf, this.#options.nowUs()),
      );
      this.#isUnsaved = true;
      this.#keysRetryAtMs = 0;
    }
    this.#followRules(reply.rule_revisions);
    await onIngestUrl(reply.ingest_url);
    // A key is saved before it is registered, so that a crash cannot lose one that the platform has.
    if (this.#isUnsaved) await adoptions.save();
    this.#isUnsaved = false;
    if (performance.now() >= this.#keysRetryAtMs) await this.#registerKeys();
  }

  /** Acts on the previous round's revisions, so that the workers have had a sync interval to load the rules. */
  #followRules(latest: GatewaySyncReply['rule_revisions']): void {
    const { adoptions, onRulesChanged } = this.#options;
    const known = adoptions.ruleRevisions;
    const loaded = known === undefined ? latest : this.#previousRuleRevisions;
    this.#previousRuleRevisions = latest;
    if (loaded === undefined || JSON.stringify(loaded) === JSON.stringify(known)) return;
    if (known !== undefined) onRulesChanged(Object.keys(loaded).filter((metric) => loaded[metric] !== known[metric]));
    adoptions.ruleRevisions = loaded;
    this.#isUnsaved = true;
  }

  async #registerKeys(): Promise<void> {
    const { api, adoptions, log } = this.#options;
    const pending = adoptions.unregisteredKeys();
    const errors: string[] = [];
    for (let start = 0; start < pending.length; start += GATEWAY_LIMITS.keysPerRequest) {
      const keys = pending.slice(start, start + GATEWAY_LIMITS.keysPerRequest);
      const { rejected } = await api.post(GATEWAY_KEYS_PATH, { keys }, gatewayKeysReplySchema);
      errors.push(...rejected.map(({ device, detail }) => `The key of ${device} was not registered: ${detail}`));
      const accepted = keys.filter((key) => !rejected.some(({ device }) => device === key.device));
      for (const { device } of accepted) adoptions.markRegistered(device);
      if (accepted.length > 0) log.info({ devices: accepted.map(({ device }) => device) }, 'adopted');
      await adoptions.save();
    }
    if (errors.length > 0) this.#keysRetryAtMs = performance.now() + REJECTED_KEY_RETRY_MS;
    for (const error of errors) if (!this.keyErrors.includes(error)) log.warn(error);
    this.keyErrors = errors;
  }
}
