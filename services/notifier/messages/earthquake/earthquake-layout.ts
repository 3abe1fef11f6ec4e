/** Puts the parts of an earthquake's message in order, as plain text and as an email. */
import type { AlertDraft, AlertMessageContent } from '../alert-content.ts';
import { writeSubject } from '../alert-email.ts';
import { ALERT_TEXTS } from '../alert-texts.ts';
import type { EmailWording } from '../content-slots.ts';
import { isFollowUpReason } from '../describe-state.ts';
import { emailCallout, emailParagraphs } from '../email-layout.ts';
import { joinNonEmpty } from '../format.ts';
import { isFullAlert } from '../recipient-alert.ts';
import {
  formatOutcomeLines,
  formatWarningLines,
  summariseShaking,
  type MessageTimeContext,
} from './describe-shaking.ts';
import type { EarthquakeDetails } from './details.ts';
import { EARTHQUAKE_TEXTS } from './earthquake-texts.ts';
import { describeQuorumStart, type QuorumContext } from './quorum-content.ts';

export interface EarthquakeDraft extends AlertDraft {
  readonly earthquake: EarthquakeDetails;
  /** A note that another earthquake is still active for this recipient. Also part of `remark`. */
  readonly otherActive: string | undefined;
}

interface ReportDraft extends Omit<EarthquakeDraft, 'earthquake'> {
  /** Undefined if there was none to report on. */
  readonly earthquake: EarthquakeDetails | undefined;
  /** For a subscriber's closing email: the town's instructions and general advice. */
  readonly nextSteps?: readonly string[];
}

/** Channels truncate long texts and lock screens show few lines, so a warning starts with what to do. */
export function layOutWarning(draft: EarthquakeDraft, context: QuorumContext): AlertMessageContent {
  const { earthquake, instruction, remark, evidenceText } = draft;
  const writeText = ([headline, ...places]: readonly string[]): string =>
    joinBody(draft, [instruction, headline, remark, ...places, describeStart(draft, context), evidenceText]);
  const wordEmail = (sentMs: number): EmailWording => {
    // An email may be read late, so its countdowns include the clock time.
    const timing = { ...timingOf(context, sentMs), withClock: true };
    const lines = formatWarningLines(earthquake, timing);
    const [headline = '', ...places] = lines;
    return {
      subject: writeEarthquakeSubject(draft, context, summariseShaking(earthquake, timing)),
      text: writeText(lines),
      body: [...callout(instruction), emailCallout(headline), ...emailParagraphs(remark, ...places, evidenceText)],
    };
  };
  const text = writeText(formatWarningLines(earthquake, timingOf(context, context.nowMs)));
  return { ...draft, text, wordEmail, hasPlaceNames: earthquake.places.length > 0 };
}

/** For an earthquake that is no longer ahead: what happened comes first. */
export function layOutReport(draft: ReportDraft, context: QuorumContext): AlertMessageContent {
  const { earthquake, instruction, remark, timeline, evidenceText, nextSteps = [] } = draft;
  const linesAt = (sentMs: number) => (earthquake ? formatOutcomeLines(earthquake, timingOf(context, sentMs)) : []);
  const start = describeStart(draft, context);
  const text = joinBody(draft, [remark, ...linesAt(context.nowMs), start, evidenceText, instruction, ...nextSteps]);
  const wordEmail = (sentMs: number): EmailWording => ({
    subject: writeEarthquakeSubject(draft, context, ''),
    text,
    body: [
      ...emailParagraphs(remark, ...linesAt(sentMs), timeline, evidenceText),
      ...callout(instruction),
      ...callout(nextSteps.length > 0 ? EARTHQUAKE_TEXTS[context.language].whatNext : undefined),
      ...emailParagraphs(...nextSteps),
    ],
  });
  return { ...draft, text, wordEmail, hasPlaceNames: (earthquake?.places.length ?? 0) > 0 };
}

function timingOf({ language, timeZone, reason }: QuorumContext, sentMs: number): MessageTimeContext {
  return { language, timeZone, sentMs, isFollowUp: isFollowUpReason(reason) };
}

const callout = (text: string | undefined) => (text ? [emailCallout(text)] : []);

const joinBody = ({ exerciseNote, disclaimer }: AlertDraft, lines: readonly (string | undefined)[]): string =>
  joinNonEmpty([exerciseNote, ...lines, disclaimer], '\n');

/** Next to an intensity, "severe" alone would be read as the expected shaking. */
function describeStart(draft: ReportDraft, context: QuorumContext): string {
  const { alert, earthquake, timeline, began, severity } = draft;
  if (timeline !== undefined || !isFullAlert(alert) || !earthquake?.isEstimated)
    return describeQuorumStart(draft, context);
  return `${ALERT_TEXTS[context.language].began(began)} ${EARTHQUAKE_TEXTS[context.language].severity(severity)}`;
}

function writeEarthquakeSubject(draft: ReportDraft, { purpose }: QuorumContext, estimate: string): string {
  const { alert, title, followUpTitle = title } = draft;
  if (alert.state !== 'active') return joinNonEmpty([title, draft.otherActive], '. ');
  if (purpose === 'drill') return joinNonEmpty([followUpTitle, draft.instruction], '. ');
  if (estimate !== '') return `${followUpTitle}: ${estimate}`;
  // The usual subject ends with the severity, which would be read as the expected shaking.
  return alert.shaking === undefined ? writeSubject(draft) : followUpTitle;
}
