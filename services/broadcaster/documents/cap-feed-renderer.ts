import {
  hasAlertEnded,
  parseLatestAlertRecord,
  type LatestAlertRecord,
} from '../../../contracts/alerts/alert-record.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { TtlCache } from '../../../control/ttl-cache.ts';
import { affectsZones } from '../../../core/alerts/alert-filter.ts';
import { renderAtomFeed } from '../../../core/alerts/atom.ts';
import { summariseTransition, buildAlertCapXml } from '../../../control/alerting/alerts/alert-cap.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readRules } from '../../../platform/redis/read-projection.ts';
import { PUBLIC_VIEW_NOTICE } from '../access/restricted-clients.ts';
import { audienceKey, type Audience } from '../views/audience.ts';
import { RestrictedQuorumViews } from '../views/quorum-views.ts';
import { isQuorumAlert, type RegistrySubset, type RegistryLookup } from '../views/registry-lookup.ts';

const SNAPSHOT_TTL_MS = 1000;
/** Maximum entries in the Atom feed. Clients that need more should subscribe to the stream. */
const MAX_FEED_ENTRIES = 1000;

export interface CapFeedOptions {
  readonly redis: Redis;
  readonly lookup: RegistryLookup;
  /** Sender id for CAP messages. */
  readonly sender: string;
  readonly senderName: string;
  /** Base URL of the documents, without a trailing slash. */
  readonly publicUrl: string;
}

interface Snapshot {
  readonly records: readonly LatestAlertRecord[];
  readonly registry: RegistrySubset;
  /** Rendered feeds by audience. */
  readonly feeds: Map<string, Buffer>;
}

/** Renders alerts for aggregators: a CAP message per alert, and an Atom feed of the active ones. */
export class CapFeedRenderer {
  readonly #options: CapFeedOptions;
  readonly #snapshot = new TtlCache<Snapshot>(SNAPSHOT_TTL_MS);

  constructor(options: CapFeedOptions) {
    this.#options = options;
  }

  /** The Atom feed of active alerts, newest first. */
  async feed(audience: Audience): Promise<Buffer> {
    const { records, registry, feeds } = await this.#read();
    const key = audienceKey(audience);
    const feed =
      feeds.get(key) ??
      Buffer.from(
        this.#writeFeed(
          records.flatMap((record) => viewOf(record, audience, registry) ?? []),
          audience,
        ),
      );
    feeds.set(key, feed);
    return feed;
  }

  #writeFeed(records: readonly LatestAlertRecord[], audience: Audience): string {
    const { publicUrl, senderName } = this.#options;
    const newestFirst = records
      .filter((record) => !hasAlertEnded(record))
      .sort((a, b) => b.transition.decided_us - a.transition.decided_us)
      .slice(0, MAX_FEED_ENTRIES);
    return renderAtomFeed({
      url: `${publicUrl}/v1/alerts/feed.atom`,
      title: 'Active alerts',
      subtitle: audience === 'public' ? PUBLIC_VIEW_NOTICE : undefined,
      author: senderName,
      updatedUs: newestFirst[0]?.transition.decided_us ?? 0,
      entries: newestFirst.map(({ transition, earlier }) => ({
        id: transition.alert_id,
        title: transition.headline,
        summary: summariseTransition(transition),
        publishedUs: earlier[0]?.decided_us ?? transition.decided_us,
        updatedUs: transition.decided_us,
        categories: [transition.severity, transition.status],
        capUrl: `${publicUrl}/v1/alerts/${transition.alert_id}/cap`,
      })),
    });
  }

  /** The CAP message for the latest transition; undefined if the alert is unknown, expired or not visible. */
  async cap(alertId: string, audience: Audience): Promise<string | undefined> {
    const { records, registry } = await this.#read();
    const record = records.find(({ transition }) => transition.alert_id === alertId);
    const view = record && viewOf(record, audience, registry);
    if (view === undefined) return undefined;
    const { redis, sender, senderName } = this.#options;
    const { rule: id } = view.transition;
    const rules = isQuorumAlert(view.transition) ? registry.rules : await readRules(redis, [id]);
    return buildAlertCapXml(view, rules.get(id), { sender, senderName });
  }

  async #read(): Promise<Snapshot> {
    const { redis, lookup } = this.#options;
    return await this.#snapshot.get('', async () => {
      const records = (await redis.hvals(redisKeys.alertRecords)).flatMap((json) => parseLatestAlertRecord(json) ?? []);
      return { records, registry: await lookup.find(records.map(({ transition }) => transition)), feeds: new Map() };
    });
  }
}

function viewOf(
  record: LatestAlertRecord,
  audience: Audience,
  registry: RegistrySubset,
): LatestAlertRecord | undefined {
  if (audience === undefined) return record;
  const { transition, earlier } = record;
  const quorum = isQuorumAlert(transition) ? new RestrictedQuorumViews(transition, registry) : undefined;
  if (typeof audience === 'string') return quorum?.publicView && { transition: quorum.publicView, earlier };
  if (!affectsZones(audience, { zones: transition.zones, shaking: transition.evidence.shaking })) return undefined;
  return { transition: quorum?.forZones(audience) ?? transition, earlier };
}
