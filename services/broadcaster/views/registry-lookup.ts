import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { awaitWithTimeout } from '../../../platform/lifecycle/await-with-timeout.ts';
import { stretchable } from '../../../platform/lifecycle/deadlines.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readDevices, readRules } from '../../../platform/redis/read-projection.ts';

export interface RegistrySubset {
  readonly rules: ReadonlyMap<string, Rule>;
  readonly devices: ReadonlyMap<string, { readonly zones: readonly string[] }>;
}

export const EMPTY_REGISTRY_SUBSET: RegistrySubset = { rules: new Map(), devices: new Map() };

/** Maximum delay of a warning by the lookup. In a Redis Cluster, the registry can be down while alerts flow. */
const TIMEOUT_MS = 500;

/** Only quorum alerts need a lookup: single-device alerts are shown in full or not at all. */
export const isQuorumAlert = ({ rule_kind: kind }: Transition): boolean => kind === 'quorum';

export class RegistryLookup {
  readonly #redis: Redis;
  readonly #log: Logger;
  /** Last known definitions: alerts outlive a deleted rule. */
  readonly #rules = new Map<string, Rule>();

  constructor(redis: Redis, log: Logger) {
    this.#redis = redis;
    this.#log = log;
  }

  /** One round trip. Never rejects: devices that cannot be looked up are hidden from zone-limited tokens. */
  async find(transitions: readonly Transition[]): Promise<RegistrySubset> {
    const quorums = transitions.filter(isQuorumAlert);
    if (quorums.length === 0) return EMPTY_REGISTRY_SUBSET;
    const ruleIds = quorums.map(({ rule }) => rule);
    const deviceIds = quorums.flatMap(({ evidence }) => evidence.readings.map(({ device }) => device));
    const reading = Promise.all([readRules(this.#redis, ruleIds), readDevices(this.#redis, deviceIds)]);
    const found = await awaitWithTimeout(stretchable(TIMEOUT_MS), reading).catch(() => undefined);
    if (found === undefined) this.#log.warn('registry unavailable: zone-limited tokens get quorums without readings');
    const [rules, devices] = found ?? [EMPTY_REGISTRY_SUBSET.rules, EMPTY_REGISTRY_SUBSET.devices];
    for (const [id, rule] of rules) this.#rules.set(id, rule);
    return { rules: this.#rules, devices };
  }
}
