import type { Position } from '../../../core/geo/position.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { summariseShaking, warnedCircles } from '../../../core/alerts/cap-shaking.ts';
import { isEarthquake } from '../../../core/alerts/earthquake.ts';
import {
  areaCovering,
  circleAround,
  writeCap,
  type CapArea,
  type CapHistory,
  type CapSource,
  type CapTransition,
} from '../../../core/alerts/cap.ts';

/** A transition with all that its message tells. */
export interface ToldTransition extends CapTransition {
  readonly subject: string;
  readonly position: Position | null;
  readonly zones: readonly string[];
  readonly note?: string | undefined;
}

export interface ToldAlert extends CapHistory {
  readonly transition: ToldTransition;
}

/** Who says it. */
export type CapSender = Pick<CapSource, 'sender' | 'senderName'>;

/** An area that nobody has told: around one device. */
const AROUND_A_DEVICE_M = 1000;
const NO_CAP = { category: 'Other', response_type: 'Monitor', expires_after_s: 3600 } as const;
const EARTHQUAKE = { event: 'Earthquake', response_type: 'Shelter', instruction: 'Drop, cover and hold on.' } as const;

/** The CAP message of the last transition. @param rule what its message says; undefined when nobody knows it any more */
export function writeAlertCap(alert: ToldAlert, rule: Rule | undefined, sender: CapSender): string {
  const { transition } = alert;
  const cap = rule?.cap;
  const earthquake = isEarthquake(transition, rule) ? EARTHQUAKE : undefined;
  const category = cap?.category ?? NO_CAP.category;
  const source: CapSource = {
    ...sender,
    // `Other` is also what a rule without a category is stored with.
    category: earthquake !== undefined && category === 'Other' ? 'Geo' : category,
    event: cap?.event ?? earthquake?.event ?? transition.headline,
    description: describe(transition, cap?.description),
    instruction: cap?.instruction ?? earthquake?.instruction,
    responseType: (cap ?? earthquake ?? NO_CAP).response_type,
    expiresAfterS: (cap ?? NO_CAP).expires_after_s,
  };
  return writeCap(alert, source, areasOf(transition, rule));
}

/** A rule's fixed text cannot state an earthquake's size, so the estimate precedes it. */
function describe(transition: ToldTransition, ruleText: string | undefined): string {
  if (ruleText === undefined) return summarise(transition);
  const { shaking } = transition.evidence;
  return shaking === undefined ? ruleText : `${summariseShaking(shaking, transition.kind)} ${ruleText}`;
}

/** What has happened, in a sentence. */
export function summarise(transition: Omit<ToldTransition, 'position'>): string {
  const { rule_kind: kind, subject, evidence, note } = transition;
  const cause =
    kind === 'quorum'
      ? `${evidence.measure ?? 'Several'} devices agree.`
      : `Device ${subject}, by a rule of the kind ${kind}.${valueOf(evidence)}`;
  const what = evidence.shaking === undefined ? cause : summariseShaking(evidence.shaking, transition.kind);
  return note === undefined ? what : `${what} ${note}`;
}

/** A number without its unit says little to those who read messages. */
function valueOf({ unit, readings }: ToldTransition['evidence']): string {
  const reading = readings.at(-1);
  return unit === undefined || reading === undefined ? '' : ` ${reading.metric}: ${reading.value} ${unit}.`;
}

function areasOf({ position, zones, evidence }: ToldTransition, rule: Rule | undefined): readonly CapArea[] {
  const warned = evidence.shaking === undefined ? [] : warnedCircles(evidence.shaking);
  if (warned.length > 0) {
    return warned.map((circle) =>
      areaCovering(circle, `Warned area: within ${describeCircle(circle, circle.radiusM)}`),
    );
  }
  if (position === null) return [];
  const radiusM = rule?.cap?.radius_m ?? (rule?.kind === 'quorum' ? rule.within_m : AROUND_A_DEVICE_M);
  const place = `Within ${describeCircle(position, radiusM)}`;
  return [
    {
      description: zones.length === 0 ? place : `${place} (${zones.join(', ')})`,
      polygon: circleAround(position, radiusM),
    },
  ];
}

function describeCircle({ lat, lon }: Position, radiusM: number): string {
  return `${Math.ceil(radiusM / 1000)} km of ${lat.toFixed(2)}, ${lon.toFixed(2)}`;
}
