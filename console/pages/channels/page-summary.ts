import type { Channel } from '../../../contracts/api/notifications.ts';
import { WEEK_MIN } from '../../../core/detection/rules/active-hours.ts';
import { formatHoursAndMinutes } from '../../format/schedule.ts';
import { coverageTexts } from '../../i18n/notifications/coverage.ts';
import { texts } from '../../i18n/texts.ts';
import { isFailingChannel } from './channel-traits.ts';
import type { WeekCoverage } from './use-coverage.ts';
import { countMinutes } from './week-ranges.ts';

export function summariseNotifications(channels: readonly Channel[], coverage: WeekCoverage | undefined): string {
  const parts = [summariseChannels(channels)];
  if (coverage !== undefined) parts.push(summariseCoverage(coverage));
  return parts.join(' · ');
}

/** A channel counts as working only while its last delivery succeeded. */
function summariseChannels(channels: readonly Channel[]): string {
  const t = texts.value.channels;
  const all = channels.length;
  const failing = channels.filter(isFailingChannel).length;
  const disabled = channels.filter((channel) => channel.disabled).length;
  const untried = channels.filter((channel) => !channel.disabled && channel.last === null).length;
  if (all === 0) return t.empty;
  if (failing > 0) return t.failing(failing, all);
  if (untried > 0) return t.unusedCount(untried, all);
  return disabled > 0 ? t.disabledCount(disabled, all) : t.working(all);
}

function summariseCoverage({ nobody, partly }: WeekCoverage): string {
  const t = coverageTexts.value;
  const minutes = countMinutes(nobody);
  if (minutes >= WEEK_MIN) return t.neverCovered;
  if (minutes > 0) return t.uncovered(formatHoursAndMinutes(minutes));
  return partly.length > 0 ? t.partlyCovered : t.covered;
}
