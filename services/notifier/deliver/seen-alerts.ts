import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import { PLATFORM, type Actor } from '../../../control/actor.ts';
import { findAlerts } from '../../../control/alerts/find-alerts.ts';
import { findEarthquakes } from '../../../control/subscribers/stored-earthquakes.ts';
import type { RecipientAlert } from '../messages/recipient-alert.ts';
import type { WaitingDelivery } from './load-letters.ts';
import { intersectZones } from '../../../control/zone-scope.ts';

/** What an alert needs from its telling to the database, most of the time. */
const STORED_WITHIN_MS = 1000;
const LOOK_EVERY_MS = 25;
/** A storm tells the same alert by many channels: it is read once for all of them. */
const GOOD_FOR_MS = 1000;
/** Longer than that, so that none goes between being found and being asked for. */
const KEPT_MS = 2 * GOOD_FOR_MS;

/** `none` for a message that is about no alert, `hidden` for an alert that its recipient may not see. */
export type Subject = RecipientAlert | 'none' | 'hidden';

type Audience = Actor['zones'] | 'public';

interface Known {
  readonly version: number;
  readonly readAtMs: number;
  /** Undefined while it is not stored. */
  readonly subject: Promise<Subject | undefined>;
}

/** Alerts as those see them who are told of them. */
export class SeenAlerts {
  readonly #database: Pool;
  /** By audience and id. */
  readonly #known = new Map<string, Known>();

  constructor(database: Pool) {
    this.#database = database;
  }

  /** By delivery; those whose alert is not stored yet are not there. */
  async find(waiting: readonly WaitingDelivery[]): Promise<ReadonlyMap<WaitingDelivery, Subject>> {
    const groups = new Map<string, WaitingDelivery[]>();
    for (const delivery of waiting) {
      const key = JSON.stringify(audienceOf(delivery));
      const group = groups.get(key);
      if (group === undefined) groups.set(key, [delivery]);
      else group.push(delivery);
    }
    for (const [key, group] of groups) this.#ask(key, group);
    const found = await Promise.all(
      waiting.map(async (delivery) => [delivery, await this.#subjectOf(delivery)] as const),
    );
    return new Map(found.flatMap(([delivery, subject]) => (subject === undefined ? [] : [[delivery, subject]])));
  }

  /** For what is not known, or was known too long ago. */
  #ask(key: string, group: readonly WaitingDelivery[]): void {
    const nowMs = performance.now();
    const versions = new Map<string, number>();
    for (const { alert_id: id, alert_version: version } of group) {
      if (id !== null) versions.set(id, Math.max(versions.get(id) ?? 0, version ?? 1));
    }
    for (const [id, version] of versions) {
      const known = this.#known.get(`${key} ${id}`);
      if (known !== undefined && known.version >= version && nowMs - known.readAtMs < GOOD_FOR_MS) versions.delete(id);
    }
    const [first] = group;
    if (versions.size === 0 || first === undefined) return;
    this.#forgetOld(nowMs);
    const reading = this.#read(audienceOf(first), versions);
    for (const [id, version] of versions) {
      const name = `${key} ${id}`;
      const subject = reading.then((subjects) => subjects.get(id));
      const known = { version, readAtMs: nowMs, subject };
      // Behind the others: the oldest are at the front.
      this.#known.delete(name);
      this.#known.set(name, known);
      const forget = (): void => {
        if (this.#known.get(name) === known) this.#known.delete(name);
      };
      subject.then((stored) => stored === undefined && forget(), forget);
    }
  }

  /** Not what others still wait for. */
  #forgetOld(nowMs: number): void {
    for (const [name, { readAtMs }] of this.#known) {
      if (nowMs - readAtMs < KEPT_MS) return;
      this.#known.delete(name);
    }
  }

  async #subjectOf(delivery: WaitingDelivery): Promise<Subject | undefined> {
    if (delivery.alert_id === null) return 'none';
    return await this.#known.get(`${JSON.stringify(audienceOf(delivery))} ${delivery.alert_id}`)?.subject;
  }

  async #read(
    audience: Audience,
    versions: ReadonlyMap<string, number>,
  ): Promise<ReadonlyMap<string, RecipientAlert | 'hidden'>> {
    const stored = await this.#untilStored(versions);
    const alerts =
      audience === 'public'
        ? await findEarthquakes(this.#database, stored)
        : await findAlerts(this.#database, { ...PLATFORM, zones: audience }, stored);
    return new Map(stored.map((id) => [id, alerts.get(id) ?? 'hidden']));
  }

  /** Ids of the alerts that a worker has stored, up to the version that is told. */
  async #untilStored(versions: ReadonlyMap<string, number>): Promise<readonly string[]> {
    const deadlineMs = performance.now() + STORED_WITHIN_MS;
    for (;;) {
      const { rows } = await this.#database.query<{ id: string }>(
        'SELECT a.id FROM unnest($1::uuid[], $2::int[]) AS w (id, version) JOIN alerts a ON a.id = w.id AND a.version >= w.version',
        [[...versions.keys()], [...versions.values()]],
      );
      if (rows.length === versions.size || performance.now() > deadlineMs) return rows.map(({ id }) => id);
      await delay(LOOK_EVERY_MS);
    }
  }
}

/** Zones that a message may show: those of its recipient (or else its route), limited to those of the admins who control its channel. */
export const zonesOf = ({ person, reach, channel_zones: channelZones }: WaitingDelivery): Actor['zones'] =>
  intersectZones(person === undefined ? reach : (person.zones?.map(({ id }) => id) ?? null), channelZones);

const audienceOf = (delivery: WaitingDelivery): Audience =>
  delivery.recipient.startsWith('subscriber:') ? 'public' : zonesOf(delivery);
