/** Warns when a change that succeeds leaves values without the rule or the limit that watched them. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Pool } from 'pg';
import { RuleIndex, type RuleTargetDevice } from '../../../core/detection/engine/rule-index.ts';
import { mutesAt } from '../../../core/detection/rules/active-hours.ts';
import { watchesValues } from '../../../core/detection/rules/allowed-band.ts';
import { isLimit, isRangeOfDevices } from '../../../core/detection/rules/exceptions.ts';
import { ANY_METRIC } from '../../../core/detection/rules/rule-parts.ts';
import type { DeviceRule, Rule } from '../../../core/detection/rules/rule.ts';
import { formatTruncatedList } from '../../../core/health/texts/catalogue.ts';
import { hasHash } from '../../../core/identity/name-hash.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { changeRegistry, type RegistryChangeOptions } from '../../change-registry.ts';
import { deviceZonesSql } from '../../fleet/zones/device-in-zone.ts';
import { describeMereLabel, loadSites } from '../../fleet/zones/site-labels.ts';
import { loadActiveRules } from './active-rules.ts';

export type Warned<T = object> = T & { readonly warnings?: string[] | undefined };

interface Affected {
  /** Undefined for all of the actor's devices. */
  readonly devices?: readonly string[];
  /** The `site` that the user typed. */
  readonly site?: string | null | undefined;
}

interface Target extends RuleTargetDevice {
  readonly name: string;
  readonly metrics: ReadonlyMap<string, string | null>;
  /** By metric: the text that its sensor sent, where the name is a hash. */
  readonly labels: Readonly<Record<string, string | null>> | null;
}

/** Alerts may share this event loop. */
const DEVICES_PER_TURN = 250;

const TEXTS = {
  en: {
    more: (count: number) => `and ${count} more`,
    rule: (metric: string) => `no rule watches ${metric} any more`,
    limit: (metric: string) => `no limit applies to ${metric} any more`,
    offline: () => 'the offline switch no longer applies',
    muted: (metric: string) => `the limit or rule that now watches ${metric} is muted. Fix: end its mute`,
    switch: 'whether it is offline',
    status: 'because only the status Actual gives real alerts. Fix: set that status again',
    unit: 'because the new unit does not fit. Fix: check the numbers, and set a limit in that unit',
    zones: 'because the site or zone has changed. Fix: undo the change, or set a limit that applies there',
    tags: 'because the tags have changed. Fix: undo the change, or set a limit',
    rules: 'because a limit or rule has changed. Fix: set a limit, unless this is intended',
  },
  es: {
    more: (count: number) => `y ${count} más`,
    rule: (metric: string) => `ninguna regla vigila ya ${metric}`,
    limit: (metric: string) => `ya no se aplica ningún límite a ${metric}`,
    offline: () => 'ya no se aplica el aviso de desconexión',
    muted: (metric: string) =>
      `el límite o la regla que ahora vigila ${metric} está en silencio. Solución: reactive sus avisos`,
    switch: 'si está desconectado',
    status: 'porque solo el estado Real da alertas reales. Solución: restablezca ese estado',
    unit: 'porque la nueva unidad no es compatible. Solución: revise los números, y fije un límite en esa unidad',
    zones: 'porque ha cambiado el sitio o la zona. Solución: deshaga el cambio, o fije un límite que se aplique ahí',
    tags: 'porque han cambiado las etiquetas. Solución: deshaga el cambio, o fije un límite',
    rules: 'porque ha cambiado un límite o una regla. Solución: fije un límite, salvo que sea intencionado',
  },
};

/** Like `changeRegistry`, and adds `warnings` to the result if there are any. They are found outside the registry lock. */
export async function changeRegistryAndWarn<T extends Warned>(
  stores: { readonly database: Pool },
  actor: Actor,
  options: RegistryChangeOptions & Affected,
  change: Parameters<typeof changeRegistry<T>>[3],
): ReturnType<typeof changeRegistry<Warned<T>>> {
  const findWarnings = await trackWatchedValues(stores.database, actor, options);
  const changed = await changeRegistry(stores, actor, options, change);
  if (!changed.ok) return changed;
  const { result, registryVersion } = changed.value;
  const warnings = [...(result.warnings ?? []), ...(await findWarnings())];
  return { ok: true, value: { registryVersion, result: { ...result, ...warningsOf({ warnings }) } } };
}

/** The field to spread into a result, which has it only if there are warnings. */
export const warningsOf = ({ warnings = [] }: Warned): Warned => (warnings.length === 0 ? {} : { warnings });

/** Call before a change. The returned function gives the warnings after it, and never fails: the change is saved by then. */
export async function trackWatchedValues(database: Pool, actor: Actor, { devices, site }: Affected) {
  const { zones, language = 'en' } = actor;
  const before = await loadWatchState(database, zones, devices);
  const findWarnings = async (): Promise<string[]> => {
    const label = site ? describeMereLabel(site, await loadSites(database, zones), language) : undefined;
    const after = await loadWatchState(database, zones, [...before.targets.keys()]);
    return [...(label === undefined ? [] : [label]), ...(await describeLosses(before, after, TEXTS[language]))];
  };
  return () => findWarnings().catch(() => []);
}

type WatchState = Awaited<ReturnType<typeof loadWatchState>>;

async function loadWatchState(database: Pool, zones: Actor['zones'], devices: Affected['devices']) {
  const { rows } = await database.query<Omit<Target, 'metrics'> & { units: Record<string, string | null> | null }>(
    `SELECT d.id AS device, coalesce(d.name, d.id) AS name, d.tags, d.status, ${deviceZonesSql()} AS zones,
       (SELECT json_object_agg(m.name, m.unit) FROM metrics m WHERE m.device_id = d.id AND m.merged_into IS NULL) AS units,
       (SELECT json_object_agg(l.name, l.shown) FROM sent_labels l WHERE l.device_id = d.id) AS labels
     FROM devices d WHERE NOT d.disabled AND ${deviceVisibleSql('$1')} AND ($2::text[] IS NULL OR d.id = ANY($2)) ORDER BY d.id`,
    [zones, devices ?? null],
  );
  const targets = rows.map(({ units, ...row }): Target => ({ ...row, metrics: new Map(Object.entries(units ?? {})) }));
  const index = new RuleIndex(rows.length === 0 ? [] : await loadActiveRules(database));
  return { index, targets: new Map(targets.map((target) => [target.device, target])) };
}

/** The rules that can raise a real alert on a metric, alone or in a quorum. `ANY_METRIC` finds the offline switch. */
function rulesAlerting({ index }: WatchState, target: Target, metric: string): readonly Rule[] {
  const { status, metrics } = target;
  if (status !== 'Actual') return [];
  const canAlert = (rule: DeviceRule): boolean =>
    metric === ANY_METRIC || rule.emits === 'trigger' || watchesValues(rule, metrics.get(metric) ?? null, metrics);
  return index.rulesFor(metric, target).filter((rule) => rule.status === 'Actual' && canAlert(rule));
}

/** One warning for each metric and cause, however many devices it concerns. */
async function describeLosses(before: WatchState, after: WatchState, t: (typeof TEXTS)['en']): Promise<string[]> {
  // Disabling or deleting a rule is meant to stop it. Removing a nearer limit may be meant to inherit another.
  const isStillWanted = (rule: Rule): boolean =>
    after.index.find(rule.id) !== undefined || (isLimit(rule) && rule.limit_for !== 'all');
  const namesByText = new Map<string, string[]>();
  for (const [index, now] of [...after.targets.values()].entries()) {
    if (index % DEVICES_PER_TURN === 0) await nextTurn();
    const earlier = before.targets.get(now.device) ?? now;
    for (const metric of [...earlier.metrics.keys(), ANY_METRIC]) {
      const former = rulesAlerting(before, earlier, metric);
      const present = rulesAlerting(after, now, metric);
      const wanted = former.filter(isStillWanted);
      const loss = wanted.length === 0 ? undefined : decideLoss(wanted, present, metric);
      if (loss === undefined && !isNewlyMuted(former, present, now.device)) continue;
      const label = (hasHash(metric) ? now.labels?.[metric] : undefined) ?? metric;
      const text =
        loss === undefined
          ? t.muted(metric === ANY_METRIC ? t.switch : label)
          : `${t[loss](label)}, ${t[decideCause(earlier, now, metric)]}`;
      const names = namesByText.get(text) ?? [];
      names.push(now.name);
      namesByText.set(text, names);
    }
  }
  return [...namesByText].map(([text, names]) => `${formatTruncatedList(names, t.more)}: ${text}`);
}

/** Whether the value has got another rule, and all of its rules are muted. */
const isNewlyMuted = (before: readonly Rule[], after: readonly Rule[], device: string): boolean =>
  after.every(({ mutes }) => mutesAt(mutes, device, Date.now()).length > 0) &&
  after.some((rule) => !before.some(({ id }) => id === rule.id));

/** A remaining ordinary rule, such as one for fire, is no substitute for a limit. */
function decideLoss(before: readonly Rule[], after: readonly Rule[], metric: string) {
  if (after.length === 0) return metric === ANY_METRIC ? 'offline' : 'rule';
  const countsAsLimit = (rule: Rule): boolean => isLimit(rule) || isRangeOfDevices(rule);
  return metric !== ANY_METRIC && before.some(countsAsLimit) && !after.some(countsAsLimit) ? 'limit' : undefined;
}

function decideCause(before: Target, after: Target, metric: string) {
  if (after.status !== before.status) return 'status';
  if (after.metrics.get(metric) !== before.metrics.get(metric)) return 'unit';
  if (after.zones.join() !== before.zones.join()) return 'zones';
  return after.tags.join() === before.tags.join() ? 'rules' : 'tags';
}
