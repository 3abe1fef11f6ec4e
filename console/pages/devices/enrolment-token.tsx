import { serverNowMs } from '../../api/clock.ts';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { EnrolmentLabels, type EnrolmentLabel } from '../../components/enrolment-labels.tsx';
import { Icon } from '../../components/icon.tsx';
import { formatDateTime, formatTimeZone } from '../../format/times.ts';
import { deviceCodeTexts } from '../../i18n/device-code.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import type { ExampleReading } from './commands.ts';
import { DeviceCode } from './device-code.tsx';
import { FirstReading } from './first-reading.tsx';
import './device-forms.css';

export interface IssuedToken extends EnrolmentLabel {
  readonly expiresAt: string;
}

interface EnrolmentTokenProps {
  /** Newest first. Earlier ones stay visible, because they cannot be shown again. */
  readonly labels: readonly IssuedToken[];
  readonly example: ExampleReading;
  /** Whether the device has stored readings, which the example code would add to. */
  readonly hasHistory?: boolean;
}

export function EnrolmentToken({ labels, example, hasHistory = false }: EnrolmentTokenProps) {
  const t = texts.value.lifeCycle;
  const [newest] = labels;
  if (newest === undefined) return null;
  const expiresMs = Date.parse(newest.expiresAt);
  const expiry = formatDateTime(expiresMs, userLocale.value, serverNowMs());
  const own = deviceCodeTexts.value.ownCode;
  const code = <DeviceCode id={newest.device} token={newest.token} reading={example} />;
  return (
    <div class="enrolment-token">
      <FirstReading id={newest.device} isRegistered />
      {hasHistory && (
        <p>
          <b>{own.title}</b> {own.steps}
        </p>
      )}
      <p>{t.tokenOnce(`${expiry} ${formatTimeZone(expiresMs, userLocale.value)}`)}</p>
      <CopyableCode text={newest.token} />
      {hasHistory ? (
        <details>
          <summary>{own.showExample}</summary>
          <div class="enrolment-token">
            <p class="flagged">
              <Icon name="moderate" /> {own.invented}
            </p>
            {code}
          </div>
        </details>
      ) : (
        code
      )}
      {labels.length > 1 && <b>{t.earlierTokens(labels.length)}</b>}
      <EnrolmentLabels labels={labels} />
    </div>
  );
}
