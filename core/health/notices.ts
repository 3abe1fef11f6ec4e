/** Decides when admins are notified of health problems. Durations are counted in checks, which run every 10 s. */
import { findingKey, type Finding, type FindingCode } from './finding.ts';
import { NOTIFIER_NOT_RUNNING } from './pipeline.ts';

/** Consecutive failed checks before notifying. A restart or failover takes less time. */
export const FAILED_CHECKS_BEFORE_NOTICE = 3;
export const HEALTHY_CHECKS_TO_RECOVER = 12;
/** Longer recovery period after a relapse, so that a flapping fault counts as one incident. */
export const HEALTHY_CHECKS_AFTER_FLAPPING = 180;
/** Minimum interval before the same kind of problem is reported for another rule, route, channel or zone. */
export const CHECKS_BETWEEN_NOTICES = 30;
const RELAPSE_WITHIN_CHECKS = 360;
/** Checks after a notifier's start in which the database may still be starting, migrating or recovering. */
const DATABASE_STARTUP_CHECKS = 9;
/** Checks after a reported outage in which its backlog is expected to drain. */
const BACKLOG_DRAIN_CHECKS = 6;

export interface HealthNoticeState {
  /** Consecutive checks in which each unreported problem was found. */
  readonly pending: Readonly<Record<string, number>>;
  /** The problems reported in the open incident; empty if there is none. */
  readonly reported: readonly string[];
  readonly clearChecks: number;
  /** Checks since the last notice; null before the first. */
  readonly checksSinceNotice: number | null;
  readonly isRelapse: boolean;
  /** Checks without an outage since the last one that admins know of. */
  readonly checksSinceOutage?: number | undefined;
  /** The recipients who have had a notice of the open incident. Release 0.7.0 does not store them. */
  readonly told?: readonly string[] | undefined;
}

export const INITIAL_HEALTH_NOTICE_STATE: HealthNoticeState = {
  pending: {},
  reported: [],
  clearChecks: 0,
  checksSinceNotice: null,
  isRelapse: false,
};

export interface HealthNoticeUpdate {
  readonly state: HealthNoticeState;
  /** The notice to send. Adopt its `state` once it is delivered; until then every check returns it again. */
  readonly notice?: { readonly kind: 'degraded' | 'recovered'; readonly state: HealthNoticeState };
}

const PROBE_FAULTS: ReadonlySet<FindingCode> = new Set([
  'value-dropped',
  'metric-overdue',
  'readings-skipped',
  'formula-input-unsent',
  'formula-input-missing',
  'formula-input-expired',
  'formula-input-unit',
  'formula-undefined',
]);

/** Each faulty probe is a problem of its own, so that one that waits for a spare part does not hide the next. */
export function problemKeysOf(finding: Finding): readonly string[] {
  const key = findingKey(finding);
  if (!PROBE_FAULTS.has(finding.code) || !('names' in finding.facts)) return [key];
  const { names, total } = finding.facts;
  return [key, ...[...names, ...(total > names.length ? [total] : [])].map((name) => `${key}|${name}`)];
}

/** A problem's key without its subject. A missing worker also breaks the probe. */
function kindOf(key: string): string {
  const [code = ''] = key.split('|');
  if (code === 'no-worker') return 'link-broken|worker';
  return code === 'link-broken' || code === 'stream-unowned' ? key : code;
}

/** Whether the problem stops alerts. Unlike other problems, it is reported again if it returns during an incident. */
const isOutage = (key: string): boolean => /^(no-worker|redis-down|link-broken)(\||$)/.test(key);

/**
 * Advances the notice state by one health check.
 * @param isCertain false if part of the check could not run, which does not count as recovery
 */
export function advanceHealthNoticeState(
  before: HealthNoticeState,
  problems: readonly string[],
  isCertain: boolean,
): HealthNoticeUpdate {
  const reported = new Set(before.reported);
  const { checksSinceOutage = 0 } = before;
  const isOutageOver = checksSinceOutage >= HEALTHY_CHECKS_TO_RECOVER;
  const hasOutage = problems.some(isOutage);
  const unreported = problems.filter((key) => !reported.has(key) || (isOutageOver && isOutage(key)));
  const state: HealthNoticeState = {
    ...before,
    pending: Object.fromEntries(unreported.map((key) => [key, (before.pending[key] ?? 0) + 1])),
    clearChecks: problems.length > 0 || !isCertain ? 0 : before.clearChecks + 1,
    checksSinceNotice: before.checksSinceNotice === null ? null : before.checksSinceNotice + 1,
    checksSinceOutage: hasOutage && !isOutageOver ? 0 : checksSinceOutage + 1,
  };
  const isOpen = reported.size > 0;
  const sinceNotice = state.checksSinceNotice ?? Infinity;
  const reportedKinds = new Set(before.reported.map(kindOf));
  const isDue = Object.entries(state.pending).some(
    ([key, checks]) =>
      checks >= FAILED_CHECKS_BEFORE_NOTICE &&
      (!reportedKinds.has(kindOf(key)) || sinceNotice >= CHECKS_BETWEEN_NOTICES),
  );
  if (isDue) {
    const isRelapse = isOpen ? state.isRelapse : sinceNotice <= RELAPSE_WITHIN_CHECKS;
    const sent = {
      ...state,
      pending: {},
      reported: [...new Set([...reported, ...unreported])],
      checksSinceNotice: 0,
      isRelapse,
      ...(hasOutage && { checksSinceOutage: 0 }),
    };
    return { state, notice: { kind: 'degraded', state: sent } };
  }
  if (isOpen && state.clearChecks >= (state.isRelapse ? HEALTHY_CHECKS_AFTER_FLAPPING : HEALTHY_CHECKS_TO_RECOVER)) {
    return { state, notice: { kind: 'recovered', state: { ...INITIAL_HEALTH_NOTICE_STATE, checksSinceNotice: 0 } } };
  }
  return { state };
}

/** The findings that remain when no problem is left, which a past restart is not. Those reported as problems earlier come first. */
export function warningAndSetupFindings(
  findings: readonly Finding[],
  { reported }: HealthNoticeState,
): readonly Finding[] {
  const known = new Set(reported);
  return findings
    .filter(({ code, level }) => (level === 'warning' || level === 'setup') && code !== 'part-restarted')
    .sort((a, b) => Number(known.has(findingKey(b))) - Number(known.has(findingKey(a))));
}

/** To a running notifier, this means only that its first test reading is still under way. */
const isStaleProbe = (finding: Finding): boolean =>
  finding.code === 'link-broken' && finding.facts.failure === NOTIFIER_NOT_RUNNING;

/** Whether the finding means that part of the check could not run. */
export const isInconclusive = (finding: Finding): boolean =>
  finding.code === 'database-down' ||
  isStaleProbe(finding) ||
  (finding.level === 'unknown' && finding.code !== 'probe-partial');

/** Omits what a notice disproves by arriving: that its channel is failing, and that rules have no working channel. */
export function findingsForChannel(findings: readonly Finding[], channel: string): readonly Finding[] {
  const own = findings.find(({ code, subject }) => code === 'channel-failing' && subject?.id === channel);
  return own === undefined ? findings : findings.filter((each) => each !== own && each.code !== 'channels-failing');
}

const STORAGE_BACKLOGS: readonly FindingCode[] = ['storing-behind', 'alerts-unstored'];
const BACKLOGS_CAUSED_BY: Partial<Record<FindingCode, readonly FindingCode[]>> = {
  'database-down': STORAGE_BACKLOGS,
  'database-unwritable': STORAGE_BACKLOGS,
  'no-worker': [...STORAGE_BACKLOGS, 'detection-behind'],
};

/**
 * The problems to list in a notice. New ones come first, as the first becomes the subject line. Backlogs with a known
 * cause, or one that has just ended, are omitted, and so are a database that may still be starting, new devices that
 * may only be between two reports, and offline devices that have an alert of their own.
 */
export function problemsToReport(
  findings: readonly Finding[],
  { reported, pending, clearChecks }: HealthNoticeState,
  checksSinceStart = Infinity,
): readonly Finding[] {
  const explained = new Set(findings.flatMap(({ code }) => BACKLOGS_CAUSED_BY[code] ?? []));
  const known = new Set(reported);
  if (checksSinceStart < DATABASE_STARTUP_CHECKS && !known.has('database-down')) explained.add('database-down');
  const draining = new Set(
    Object.entries(BACKLOGS_CAUSED_BY).flatMap(([cause, backlogs]) =>
      clearChecks < BACKLOG_DRAIN_CHECKS && known.has(cause) ? backlogs : [],
    ),
  );
  const isKnown = (finding: Finding): boolean => problemKeysOf(finding).every((key) => known.has(key));
  const isDraining = (finding: Finding): boolean =>
    draining.has(finding.code) && !known.has(findingKey(finding)) && !(findingKey(finding) in pending);
  return findings
    .filter((finding) => finding.level === 'problem' && !explained.has(finding.code) && !isDraining(finding))
    .filter((finding) => !isStaleProbe(finding))
    .filter((finding) => (finding.isPremature !== true && finding.isAlerted !== true) || isKnown(finding))
    .sort((a, b) => Number(isKnown(a)) - Number(isKnown(b)));
}
