/** When admins are notified of health problems. Durations are counted in checks, which are 10 s apart. */
import { keyOf, type Finding, type FindingCode } from './finding.ts';

/** A restart or a failover passes sooner. */
export const CHECKS_TO_CONFIRM = 3;
export const CHECKS_TO_RECOVER = 12;
/** After a relapse, so that an intermittent fault is one incident. */
export const CHECKS_TO_RECOVER_AGAIN = 180;
/** Before a reported kind of problem is reported again for another rule, route, channel or zone. */
export const CHECKS_BETWEEN_NOTICES = 30;
const RELAPSE_WITHIN_CHECKS = 360;

export interface NoticeState {
  /** For each problem that has not been reported: in how many checks in a row it was found. */
  readonly pending: Readonly<Record<string, number>>;
  /** The problems reported in the open incident; empty if there is none. */
  readonly reported: readonly string[];
  readonly clearChecks: number;
  /** Null before the first notice. */
  readonly checksSinceNotice: number | null;
  readonly isRelapse: boolean;
}

export const NO_NOTICES: NoticeState = {
  pending: {},
  reported: [],
  clearChecks: 0,
  checksSinceNotice: null,
  isRelapse: false,
};

export interface NoticeStep {
  readonly state: NoticeState;
  /** Once it has reached somebody, its `state` replaces the other. Until then each check returns it again. */
  readonly notice?: { readonly kind: 'degraded' | 'recovered'; readonly state: NoticeState };
}

/** A problem's key without its subject. A missing worker also breaks the probe. */
function kindOf(key: string): string {
  const [code = ''] = key.split('|');
  if (code === 'no-worker') return 'link-broken|worker';
  return code === 'link-broken' || code === 'stream-unowned' ? key : code;
}

/** @param isCertain false if a part could not be checked, which is no recovery */
export function stepNotices(before: NoticeState, problems: readonly string[], isCertain: boolean): NoticeStep {
  const reported = new Set(before.reported);
  const unreported = problems.filter((key) => !reported.has(key));
  const state: NoticeState = {
    ...before,
    pending: Object.fromEntries(unreported.map((key) => [key, (before.pending[key] ?? 0) + 1])),
    clearChecks: problems.length > 0 || !isCertain ? 0 : before.clearChecks + 1,
    checksSinceNotice: before.checksSinceNotice === null ? null : before.checksSinceNotice + 1,
  };
  const isOpen = reported.size > 0;
  const sinceNotice = state.checksSinceNotice ?? Infinity;
  const reportedKinds = new Set(before.reported.map(kindOf));
  const isDue = Object.entries(state.pending).some(
    ([key, checks]) =>
      checks >= CHECKS_TO_CONFIRM && (!reportedKinds.has(kindOf(key)) || sinceNotice >= CHECKS_BETWEEN_NOTICES),
  );
  if (isDue) {
    const isRelapse = isOpen ? state.isRelapse : sinceNotice <= RELAPSE_WITHIN_CHECKS;
    const sent = { ...state, pending: {}, reported: [...reported, ...unreported], checksSinceNotice: 0, isRelapse };
    return { state, notice: { kind: 'degraded', state: sent } };
  }
  if (isOpen && state.clearChecks >= (state.isRelapse ? CHECKS_TO_RECOVER_AGAIN : CHECKS_TO_RECOVER)) {
    return { state, notice: { kind: 'recovered', state: { ...NO_NOTICES, checksSinceNotice: 0 } } };
  }
  return { state };
}

const STORAGE_BACKLOGS: readonly FindingCode[] = ['storing-behind', 'alerts-unstored'];
const BACKLOGS_CAUSED_BY: Partial<Record<FindingCode, readonly FindingCode[]>> = {
  'database-down': STORAGE_BACKLOGS,
  'database-unwritable': STORAGE_BACKLOGS,
  'no-worker': [...STORAGE_BACKLOGS, 'detection-behind'],
};

/** The problems for a notice, whose subject is the first: new ones lead, and a backlog is left out if its cause is known. */
export function problemsToReport(findings: readonly Finding[], { reported }: NoticeState): readonly Finding[] {
  const explained = new Set(findings.flatMap(({ code }) => BACKLOGS_CAUSED_BY[code] ?? []));
  const known = new Set(reported);
  return findings
    .filter(({ code, level }) => level === 'problem' && !explained.has(code))
    .sort((a, b) => Number(known.has(keyOf(a))) - Number(known.has(keyOf(b))));
}
