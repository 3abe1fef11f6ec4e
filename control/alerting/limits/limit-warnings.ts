import type { HealthLanguage } from '../../../core/health/describe-finding.ts';
import type { Actor } from '../../actor.ts';
import { coversZonesSql } from '../../zone-scope.ts';
import { findRuleWarnings, toRuleWarnings } from '../../system/health/save-warnings.ts';
import { isExemption } from '../../../core/detection/rules/exceptions.ts';
import { mutesAt } from '../../../core/detection/rules/active-hours.ts';
import { lintRules } from '../rules/lint-rules.ts';
import type { LimitPlan, LimitStores, UnwatchedSide } from './plan-limit.ts';

const TEXTS = {
  en: {
    route: (route: string, title: string, id: string) =>
      `The route “${route}” names the rule “${title}”, so it will not deliver the alerts of this limit. Fix: add the rule ${id} to the route`,
    otherRoute: (title: string, id: string) =>
      `A route of other zones names the rule “${title}”, so it will not deliver the alerts of this limit. Fix: ask a global admin to add the rule ${id} to it`,
    unwatched: ({ side, limit }: UnwatchedSide) =>
      `Values ${side} ${limit} no longer alert there, because a limit replaces both sides of the earlier one. Fix: give both sides`,
    noUnit:
      'The limit has no unit, and no sensor has stated one yet. If the sensor sends °F, ppm or l/min, for example, the limit will be wrong. Fix: give the unit, if the value has one',
    otherUnit: (unit: string, shown: string) =>
      `The limit is in ${unit}, but the value is shown in ${shown}. Fix: give the unit that you mean`,
    stopUnnoticed: (metric: string) =>
      `You still get an alert when a device goes offline, but no longer when an exempt device stops sending only ${metric}`,
    limitsTotal:
      'This value is a counter, and the limit is on its total reading, not on consumption. Fix: set the limit per hour or per day',
    isNoCounter:
      'This value is not marked as a counter, so every rise counts as consumption. Fix: mark it as a counter in its panel or with "telltale metrics set --counter", or limit the reading itself',
    muted: (title: string) => `The rule “${title}” is muted, but this limit is not`,
    stillAlerts: (title: string) =>
      `The rule “${title}” also watches this value, and still alerts at its own limits. Fix: change or delete that rule`,
  },
  es: {
    route: (route: string, title: string, id: string) =>
      `La ruta «${route}» nombra la regla «${title}», así que no entregará las alertas de este límite. Solución: añada la regla ${id} a la ruta`,
    otherRoute: (title: string, id: string) =>
      `Una ruta de otras zonas nombra la regla «${title}», así que no entregará las alertas de este límite. Solución: pida a un administrador global que le añada la regla ${id}`,
    unwatched: ({ side, limit }: UnwatchedSide) =>
      `Los valores por ${side === 'above' ? 'encima' : 'debajo'} de ${limit} ya no avisan ahí, porque un límite sustituye ambos lados del anterior. Solución: indique los dos lados`,
    noUnit:
      'El límite no tiene unidad, y ningún sensor ha indicado una todavía. Si el sensor envía °F, ppm o l/min, por ejemplo, el límite será incorrecto. Solución: indique la unidad, si el valor tiene una',
    otherUnit: (unit: string, shown: string) =>
      `El límite está en ${unit}, pero el valor se muestra en ${shown}. Solución: indique la unidad que desea`,
    stopUnnoticed: (metric: string) =>
      `Se sigue alertando si un dispositivo se desconecta, pero ya no si un dispositivo exento deja de enviar solo ${metric}`,
    limitsTotal:
      'Este valor es un contador, y el límite se aplica a su lectura total, no al consumo. Solución: fije el límite por hora o por día',
    isNoCounter:
      'Este valor no está marcado como contador, así que toda subida cuenta como consumo. Solución: márquelo como contador en su panel o con "telltale metrics set --counter", o limite la propia lectura',
    muted: (title: string) => `La regla «${title}» está silenciada, pero este límite no`,
    stillAlerts: (title: string) =>
      `La regla «${title}» también vigila este valor, y sigue avisando con sus propios límites. Solución: cambie o elimine esa regla`,
  },
};

/** What may surprise the author of a limit. It can be asked before or after the limit is saved. */
export async function findLimitWarnings(
  stores: LimitStores,
  actor: Actor,
  plan: LimitPlan,
  language: HealthLanguage = 'en',
): Promise<string[]> {
  const { rule, findings, replaces, contradicting, unwatchedSides, detectsSilence, shownIn, isUnitUnknown } = plan;
  const t = TEXTS[language];
  const stillAlerting = contradicting.map(({ headline }) => t.stillAlerts(headline));
  const readsValues = rule.kind !== 'absence';
  if (isExemption(rule))
    return [...stillAlerting, ...(readsValues && detectsSilence ? rule.scope.metrics.map(t.stopUnnoticed) : [])];
  const own = [...unwatchedSides.map(t.unwatched), ...toRuleWarnings(rule, findings, language)];
  if (readsValues && shownIn !== undefined) own.push(t.otherUnit(rule.unit ?? '', shownIn));
  if (plan.counterMisfit !== undefined) own.push(t[plan.counterMisfit]);
  if (isUnitUnknown === true) own.push(t.noUnit);
  const { rows: routes } = await stores.database.query<{ name: string | null; rule: string }>(
    `SELECT CASE WHEN ${coversZonesSql('$1', 'reach')} THEN coalesce(definition->>'name', id) END AS name, named.rule
     FROM routes CROSS JOIN unnest($2::text[]) AS named (rule)
     WHERE NOT disabled AND definition->'rules' ? named.rule AND NOT definition->'rules' ? $3 ORDER BY id`,
    [actor.zones, replaces.map(({ id }) => id), rule.id],
  );
  const missed = replaces.flatMap(({ id, headline, mutes }) => [
    ...routes
      .filter((route) => route.rule === id)
      .map(({ name }) => (name === null ? t.otherRoute(headline, rule.id) : t.route(name, headline, rule.id))),
    ...(mutesAt(mutes, rule.scope.devices?.[0], Date.now()).length > 0 ? [t.muted(headline)] : []),
  ]);
  const linted = (await lintRules([rule], stores, actor.zones)).get(rule.id)?.warnings ?? [];
  // A sensor that was just adopted has not sent its metric yet.
  const health = (await findRuleWarnings(stores, actor, [rule], language, 'metric-missing')).get(rule.id) ?? [];
  return [...new Set([...own, ...stillAlerting, ...missed, ...linted, ...health])];
}
