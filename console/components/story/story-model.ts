/** What an incident's story is made of. The modules that build it use no DOM, so that unit tests can import them. */
import type { Notice, Notices } from '../../../contracts/api/alert-notices.ts';
import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import type { LocaleSettings } from '../../format/times.ts';
import type { Texts } from '../../i18n/en.ts';
import type { StoryTexts } from '../../i18n/story/en.ts';

export interface Incident {
  /** Oldest first, from `first` to `newest`. */
  readonly alerts: readonly AlertDetails[];
  readonly first: AlertDetails;
  readonly newest: AlertDetails;
  /** Undefined while they load, and if they cannot be loaded. */
  readonly notices: readonly Notice[] | undefined;
  /** Retention may have deleted them. */
  readonly areNoticesExpired: boolean;
}

export interface Wording {
  readonly t: Texts;
  readonly words: StoryTexts;
  readonly settings: LocaleSettings;
  readonly nowMs: number;
}

export type StoryLineKind =
  | 'began'
  | 'severity'
  | 'peak'
  | 'notified'
  | 'escalated'
  | 'scheduled'
  | 'unreached'
  | 'nobody'
  | 'acknowledged'
  | 'comment'
  | 'handover'
  | 'fact'
  | 'resolved'
  | 'ended';

export interface StoryLine {
  readonly kind: StoryLineKind;
  readonly atMs: number;
  readonly title: string;
  readonly detail?: string | undefined;
  /** For a change of severity: the new one. */
  readonly severity?: AlertDetails['severity'] | undefined;
  /** For a handover: the alerts before and after it. */
  readonly between?: readonly [string, string];
}

export const lineAt = (at: string, kind: StoryLineKind, title: string, detail?: string): StoryLine => ({
  kind,
  atMs: Date.parse(at),
  title,
  detail,
});

type Parts = readonly (string | false | null | undefined)[];

/** Joins the parts that are present; undefined if none is. */
export const joinParts = (parts: Parts, separator = ' '): string | undefined =>
  parts.filter(Boolean).join(separator) || undefined;

/** Puts an alert and the others of its incident in order. Times would not do: a successor can start earlier. */
export function toIncident(
  alert: AlertDetails,
  others: readonly AlertDetails[],
  notices: Notices | undefined,
): Incident {
  const all = [alert, ...others.filter(({ id }) => id !== alert.id)];
  const depthOf = ({ follows }: AlertDetails): number => {
    const previous = all.find(({ id }) => id === follows);
    return previous === undefined ? 0 : depthOf(previous) + 1;
  };
  const alerts = all.toSorted(
    (a, b) =>
      Number(a.state === 'active') - Number(b.state === 'active') ||
      depthOf(a) - depthOf(b) ||
      Date.parse(a.raised_at) - Date.parse(b.raised_at),
  );
  return {
    alerts,
    first: alerts[0] ?? alert,
    newest: alerts.at(-1) ?? alert,
    notices: notices?.items,
    areNoticesExpired: notices?.expired === true,
  };
}
