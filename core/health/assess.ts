import { isEarthquakeRule } from '../alerts/is-earthquake.ts';
import type { Rule } from '../detection/rules/rule.ts';
import type { DeliverabilityChecker } from './delivery.ts';
import type { DeviceStates } from './device-states.ts';
import { HEALTH_STATUSES, type Finding, type HealthStatus } from './finding.ts';
import { capabilityStoppedBy } from './pipeline.ts';
import type { RuleCoverageAnalyser } from './rule-coverage-analyser.ts';

export type YesNoUnknown = 'yes' | 'no' | 'unknown';

export interface RuleHealth {
  readonly rule: Rule;
  readonly canFire: YesNoUnknown;
  /** `stream`: no route matches, in an installation that has declared itself stream-only. */
  readonly notifies: YesNoUnknown | 'stream';
  readonly findings: readonly Finding[];
}

export interface RuleHealthContext {
  readonly model: RuleCoverageAnalyser;
  /** Undefined while device states are unavailable. */
  readonly states: DeviceStates | undefined;
  /** Undefined while the routing is unknown. */
  readonly delivery: DeliverabilityChecker | undefined;
  readonly hasChannels: boolean;
  readonly isStreamOnly: boolean;
  readonly platform: readonly Finding[];
  readonly nowMs: number;
}

/** Warnings that leave open whether the rule can fire. */
const DOUBTS: ReadonlySet<Finding['code']> = new Set([
  'unit-unspecified',
  'unit-unspecified-floor',
  'window-too-short',
]);

export function assessRuleHealth(rule: Rule, context: RuleHealthContext): RuleHealth {
  const { model, states, delivery, platform, isStreamOnly, nowMs } = context;
  const stopped = new Set(platform.map(capabilityStoppedBy));
  const isUnprobed = platform.some(({ code }) => code === 'not-probed' || code === 'probe-partial');
  const detection = model.check(rule, states, nowMs);
  const isStopped = stopped.has('rules') || (rule.kind === 'quorum' && stopped.has('quorums'));
  const isBlocked = detection.some(({ level, isTotal }) => level === 'setup' || (isTotal ?? level === 'problem'));
  const isUncertain =
    isUnprobed || states === undefined || detection.some(({ level, code }) => level === 'unknown' || DOUBTS.has(code));
  const places = model.placesOf(rule, states && { states, nowMs });
  const routing = delivery?.checkRule(rule, places);
  const undelivered = routing?.code === 'level-unrouted' ? undefined : routing;
  const usesStream = isStreamOnly && undelivered?.code === 'no-route';
  const notifies = usesStream
    ? stopped.has('streams')
      ? 'no'
      : 'stream'
    : undelivered !== undefined || stopped.has('notifications') || (delivery !== undefined && !context.hasChannels)
      ? 'no'
      : delivery === undefined || places.length === 0 || isUnprobed
        ? 'unknown'
        : 'yes';
  // Exercise rules need no recipients, and `no-channel` is reported once for all rules.
  const isReported =
    routing && !(undelivered ? usesStream : isStreamOnly) && rule.status === 'Actual' && context.hasChannels;
  return {
    rule,
    canFire: isStopped || isBlocked ? 'no' : isUncertain ? 'unknown' : 'yes',
    notifies,
    findings: [...detection, ...(isReported ? [routing] : [])].map((finding) => ({
      ...finding,
      ...(rule.status !== 'Actual' &&
        finding.level !== 'info' && { level: 'warning', isTotal: finding.isTotal ?? finding.level !== 'warning' }),
      ...(rule.status === 'Exercise' && { isExercise: true }),
      subject: { type: 'rule', id: rule.id },
    })),
  };
}

/** Findings for incomplete setup. A missing channel becomes a problem once an actual alert can be raised. */
export function findIncompleteSetup(rules: readonly RuleHealth[], context: RuleHealthContext): readonly Finding[] {
  const actual = rules.filter(({ rule }) => rule.status === 'Actual');
  const findings: Finding[] = [];
  if (context.delivery !== undefined && !context.hasChannels && !context.isStreamOnly) {
    const isLive = actual.some(
      ({ rule, findings: own }) =>
        context.model.placesOf(rule).length > 0 && own.every(({ level }) => level !== 'setup'),
    );
    findings.push({ code: 'no-channel', level: isLive ? 'problem' : 'setup', facts: {} });
  }
  if (actual.length === 0) findings.push({ code: 'no-rule', level: 'setup', facts: {} });
  return findings;
}

/** Whether an earthquake would be detected, for the public page: by default, a real one. */
export function canDetectEarthquakes(
  rules: readonly RuleHealth[],
  counts = (rule: Rule) => rule.status === 'Actual',
): YesNoUnknown {
  const answers = rules.filter(({ rule }) => counts(rule) && isEarthquakeRule(rule)).map(({ canFire }) => canFire);
  return answers.includes('yes') ? 'yes' : answers.includes('unknown') ? 'unknown' : 'no';
}

/**
 * Counts online seismic stations; those of exercise rules count only if there is no actual rule. Null without an
 * earthquake rule or device states.
 */
export function countOnlineStations(
  { model, states }: Pick<RuleHealthContext, 'model' | 'states'>,
  counts: (rule: Rule) => boolean = () => true,
): number | null {
  const rules = model.alerting
    .filter((rule) => rule.kind === 'quorum')
    .filter((rule) => counts(rule) && isEarthquakeRule(rule));
  if (states === undefined || rules.length === 0) return null;
  const actual = rules.filter(({ status }) => status === 'Actual');
  const stations = (actual.length > 0 ? actual : rules).flatMap((rule) => model.networkOf(rule).stations);
  return new Set(
    stations
      .map(({ device }) => device)
      .filter((device) => states.connection(device) === 'online' && !states.isInMaintenance(device)),
  ).size;
}

/** The most severe level among the findings; `ok` if all are informational. */
export const overallHealthStatus = (findings: readonly Finding[]): HealthStatus =>
  HEALTH_STATUSES.find((level) => findings.some((finding) => finding.level === level)) ?? 'ok';
