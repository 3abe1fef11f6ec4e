import type { KeyObject } from 'node:crypto';
import type { PoolClient } from 'pg';
import type { Rollout } from '../../../contracts/api/rollouts.ts';
import type { SignedManifest } from '../../../contracts/protocol/management.ts';
import { authenticRefusalVersion, followAttempt, type Progress } from '../../../core/rollouts/follow-attempt.ts';
import { planBatch } from '../../../core/rollouts/plan-batch.ts';
import { SYSTEM_ACTOR } from '../../actor.ts';
import { appendAudit } from '../../security/audit/append-audit.ts';
import { IS_UNFINISHED_SQL, ROLLS_OUT_IMAGE_SQL } from './firmware-images.ts';
import type { ObservedFleet } from './observe-fleet.ts';
import { LOCK_ROLLOUTS_SQL } from './rollout-lock.ts';
import { applyChange, signAndStoreConfig, type IssuedConfig } from './sign-config.ts';
import { decideSkip } from './skip-reason.ts';

const MAX_VERSION = 2 ** 32 - 1;

interface StoredRollout extends Omit<Rollout, 'counts'> {
  readonly image: SignedManifest | null;
  readonly is_proven: boolean;
}

/** A device that is pending in a rollout or being changed by it, with its newest configuration. */
interface Member {
  readonly rollout_id: string;
  readonly id: string;
  readonly disabled: boolean;
  progress: Progress;
}

/** Takes every unfinished rollout one step further, and signs the resulting configurations. Call it in a transaction. */
export async function advanceRollouts(client: PoolClient, fleet: ObservedFleet, key: KeyObject): Promise<void> {
  await client.query(LOCK_ROLLOUTS_SQL);
  const { rows: rollouts } = await client.query<StoredRollout>(
    `SELECT r.*, to_jsonb(i) AS image,
            EXISTS (SELECT FROM rollout_devices WHERE rollout_id = r.id AND state = 'done') AS is_proven
     FROM rollouts r LEFT JOIN firmware_images i ON ${ROLLS_OUT_IMAGE_SQL} WHERE ${IS_UNFINISHED_SQL} ORDER BY r.created_at`,
  );
  const { rows: members } = await client.query<Member & { config: IssuedConfig | null }>(
    `SELECT p.rollout_id, d.id, d.disabled, to_jsonb(c) - 'signed' AS config,
            jsonb_build_object('state', p.state, 'reason', p.reason, 'sinceMs', extract(epoch FROM p.since) * 1000,
                               'attempt', p.attempt) AS progress
     FROM rollout_devices p JOIN devices d ON d.id = p.device_id LEFT JOIN device_configs c ON c.device_id = d.id
     WHERE p.rollout_id = ANY($1) AND (p.state = 'pending' OR p.attempt IS NOT NULL) ORDER BY d.id`,
    [rollouts.map(({ id }) => id)],
  );
  const configs = new Map(members.flatMap(({ id, config }) => (config === null ? [] : [[id, config] as const])));
  const pass = new RolloutPass(client, fleet, members, configs);
  for (const rollout of rollouts) await pass.advance(rollout);
  await pass.signConfigs(rollouts, key);
}

class RolloutPass {
  readonly #client: PoolClient;
  readonly #fleet: ObservedFleet;
  readonly #members: readonly Member[];
  readonly #configs: Map<string, IssuedConfig>;
  /** Devices that get a new configuration at the end of the pass. */
  readonly #outdated = new Set<string>();
  /** Devices that an earlier running rollout has yet to change, so that the latest value wins. */
  readonly #reserved = new Set<string>();

  constructor(
    client: PoolClient,
    fleet: ObservedFleet,
    members: readonly Member[],
    configs: Map<string, IssuedConfig>,
  ) {
    this.#client = client;
    this.#fleet = fleet;
    this.#members = members;
    this.#configs = configs;
  }

  async advance(rollout: StoredRollout): Promise<void> {
    const own = this.#members.filter((member) => member.rollout_id === rollout.id);
    for (const member of own) await this.#save(rollout, member, this.#follow(rollout, member));
    let [state, waitingFor]: [Rollout['state'], Rollout['waiting_for']] = [rollout.state, null];
    const failed = own.find(({ progress }) => progress.state === 'failed');
    const pending = own.filter(({ progress }) => progress.state === 'pending');
    const isUpdating = own.some(({ progress }) => progress.attempt !== null);
    if (failed !== undefined && (state === 'running' || state === 'paused')) {
      state = 'stopped';
      const [before, after] = [{ state: rollout.state }, { state, device: failed.id, reason: failed.progress.reason }];
      await appendAudit(this.#client, SYSTEM_ACTOR, [
        { action: 'rollout.change', subject: `rollout:${rollout.id}`, before, after },
      ]);
    }
    if (state === 'running') {
      if (!isUpdating && pending.length === 0) state = 'done';
      else if (this.#fleet.isEarthquakeActive) waitingFor = 'earthquake';
      else if (!isUpdating) {
        const isProven = rollout.is_proven || own.some(({ progress }) => progress.state === 'done');
        waitingFor = await this.#startBatch(rollout, pending, isProven);
      }
      for (const { id } of pending) this.#reserved.add(id);
    }
    if (state === rollout.state && waitingFor === rollout.waiting_for) return;
    await this.#client.query('UPDATE rollouts SET state = $2, waiting_for = $3 WHERE id = $1', [
      rollout.id,
      state,
      waitingFor,
    ]);
  }

  #follow({ change, state }: StoredRollout, { id, disabled, progress }: Member): Progress {
    const { nowMs, statuses, published, isEarthquakeActive, deviceOf } = this.#fleet;
    const status = statuses.get(id)?.status;
    // Redis has lost its data. A new version makes the device report now, instead of within the hour.
    if (status === undefined && !published.has(id)) this.#outdated.add(id);
    if (progress.state === 'pending') {
      const reason = state === 'running' ? decideSkip(change, disabled, status) : undefined;
      const isSkipped = reason !== undefined && reason !== 'no-status';
      return isSkipped ? { state: 'skipped', reason, sinceMs: nowMs, attempt: null } : progress;
    }
    const isHeld = isEarthquakeActive || state !== 'running';
    return followAttempt(progress, deviceOf(id), { change, isHeld, nextVersion: this.#nextVersion(id), nowMs });
  }

  /** Returns why no device could start. */
  async #startBatch(
    rollout: StoredRollout,
    pending: readonly Member[],
    isProven: boolean,
  ): Promise<Rollout['waiting_for']> {
    const { nowMs, statuses, quorums, deviceOf } = this.#fleet;
    const busy = new Set(this.#members.flatMap(({ id, progress }) => (progress.attempt === null ? [] : [id])));
    const online = pending.map(({ id }) => id).filter((id) => deviceOf(id).isOnline && statuses.has(id));
    if (online.length === 0) return 'offline-devices';
    const ready = online.filter((id) => !busy.has(id) && !this.#reserved.has(id));
    if (ready.length === 0) return 'other-rollout';
    // Only a healthy device can show that a change breaks the sensor, so those go first.
    ready.sort((a, b) => Number(deviceOf(a).isFaulty) - Number(deviceOf(b).isFaulty));
    const { batch_size: batchSize, allow_quorum_gap: allowQuorumGap } = rollout;
    const batch = new Set(planBatch({ ready, busy, isProven, batchSize, allowQuorumGap }, quorums));
    for (const member of pending.filter(({ id }) => batch.has(id))) {
      const attempt = { version: this.#nextVersion(member.id), wasFaulty: deviceOf(member.id).isFaulty };
      await this.#save(rollout, member, { state: 'updating', reason: null, sinceMs: nowMs, attempt });
    }
    return batch.size === 0 ? 'spare-station' : null;
  }

  async #save({ change }: StoredRollout, member: Member, progress: Progress): Promise<void> {
    if (progress === member.progress) return;
    const { id, rollout_id: rolloutId } = member;
    const { state, reason, sinceMs, attempt } = progress;
    if (state !== member.progress.state && ['updating', 'withdrawing', 'done', 'failed'].includes(state))
      this.#outdated.add(id);
    const config = this.#configs.get(id);
    if (state === 'done' && config)
      this.#configs.set(id, { ...config, settings: applyChange(config.settings, change) });
    member.progress = progress;
    await this.#client.query(
      'UPDATE rollout_devices SET state = $3, reason = $4, since = $5, attempt = $6 WHERE (rollout_id, device_id) = ($1, $2)',
      [rolloutId, id, state, reason, new Date(sinceMs), attempt],
    );
  }

  /** Also exceeds what the device has seen, so that versions still rise after a backup is restored. */
  #nextVersion(id: string): number {
    const { config = 0, config_failed: failed } = this.#fleet.statuses.get(id)?.status ?? {};
    const highest = Math.max(this.#configs.get(id)?.version ?? 0, config, authenticRefusalVersion(failed));
    return Math.min(MAX_VERSION, Math.max(Math.floor(this.#fleet.nowMs / 1000), highest + 1));
  }

  async signConfigs(rollouts: readonly StoredRollout[], key: KeyObject): Promise<void> {
    const offers = this.#members.filter(({ progress }) => ['updating', 'verifying'].includes(progress.state));
    for (const device of this.#outdated) {
      const offer = offers.find(({ id }) => id === device);
      const { change, image } = rollouts.find(({ id }) => id === offer?.rollout_id) ?? {};
      const config = { settings: this.#configs.get(device)?.settings ?? {}, version: this.#nextVersion(device) };
      const attemptVersion = offer?.progress.attempt?.version;
      await signAndStoreConfig(this.#client, key, device, config, { change, image, attemptVersion });
    }
  }
}
