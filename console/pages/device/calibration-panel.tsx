import { useState } from 'preact/hooks';
import type { Calibration } from '../../../contracts/api/calibrations.ts';
import type { Device } from '../../../contracts/api/devices.ts';
import { isOverdue } from '../../../core/records/calibration.ts';
import { displayIn } from '../../../core/telemetry/value-unit.ts';
import { now } from '../../api/clock.ts';
import { AsyncContent } from '../../components/async-content.tsx';
import { Icon } from '../../components/icon.tsx';
import { Panel } from '../../components/layout.tsx';
import { findMetric, labelOf } from '../../components/metric/metric-actions.ts';
import { formatOffset } from '../../format/measures.ts';
import { formatDateTime, formatShortDate } from '../../format/times.ts';
import { calibrationTexts } from '../../i18n/calibration.ts';
import { userLocale } from '../../i18n/texts.ts';
import { CalibrationDialog } from './calibration-dialog.tsx';
import type { Calibrations } from './use-calibrations.ts';

interface CalibrationPanelProps {
  readonly device: Device;
  readonly calibrations: Calibrations;
  readonly mayChange: boolean;
}

/** The current and earlier calibrations of a device's probes; nothing for a device without probes. */
export function CalibrationPanel({ device, calibrations: { probes, loaded }, mayChange }: CalibrationPanelProps) {
  const t = calibrationTexts.value;
  const [isOpen, setOpen] = useState(false);
  if (probes.length === 0) return null;
  const record = (
    <button class="link end" onClick={() => setOpen(true)}>
      {t.record}
    </button>
  );
  return (
    <Panel id="calibration" title={t.title} header={mayChange && record}>
      <AsyncContent from={loaded}>
        {({ items }) => {
          const current = items.filter(({ ended_at: endedAt }) => endedAt === null);
          const earlier = items.filter((each) => !current.includes(each)).reverse();
          return (
            <>
              {current.length === 0 ? (
                <p class="body soft">{t.none}</p>
              ) : (
                <ul>{current.map((each) => toRow(each, device))}</ul>
              )}
              {earlier.length > 0 && (
                <details>
                  <summary class="body">{t.history}</summary>
                  <ul>{earlier.map((each) => toRow(each, device))}</ul>
                </details>
              )}
            </>
          );
        }}
      </AsyncContent>
      {isOpen && (
        <CalibrationDialog id={device.id} probes={probes} onSaved={loaded.reload} onClose={() => setOpen(false)} />
      )}
    </Panel>
  );
}

function toRow(calibration: Calibration, device: Device) {
  const [t, locale] = [calibrationTexts.value, userLocale.value];
  const { metric, offset, ended_at: endedAt } = calibration;
  const { unit, scale } = displayIn(calibration.unit, findMetric(device, metric)?.display_unit);
  // Local noon keeps the date in every time zone, and another year as `now` makes it show its own.
  const day = (date: string): string => formatShortDate(Date.parse(`${date}T12:00`), locale, 0);
  const time = (at: string): string => formatDateTime(Date.parse(at), locale, now.value);
  const isLate = isOverdue(calibration, now.value);
  const periodIcon = endedAt === null ? 'check' : 'clock';
  const facts = [
    `${t.certificate} ${calibration.certificate}`,
    `${t.calibratedOn} ${day(calibration.calibrated_on)}`,
    `${t.dueOn} ${day(calibration.due_on)}`,
    `${t.appliesFrom} ${time(calibration.in_force_from)}${endedAt === null ? '' : ` ${t.until} ${time(endedAt)}`}`,
    calibration.recorded_by.replace(/^operator:/, ''),
  ];
  return (
    <li key={calibration.recorded_at} class={isLate ? 'row is-problem' : 'row'}>
      <Icon name={isLate ? 'cross' : periodIcon} />
      <div>
        <h3>{`${labelOf(device, metric)} ${formatOffset(scale(offset), unit, locale.locale)}${isLate ? ` · ${t.overdue}` : ''}`}</h3>
        <p>{facts.join(' · ')}</p>
      </div>
    </li>
  );
}
