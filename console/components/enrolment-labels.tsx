import { useState } from 'preact/hooks';
import { enrolmentLink } from '../../core/identity/enrolment-link.ts';
import { texts } from '../i18n/texts.ts';
import { Select } from './form.tsx';
import { QrCode } from './qr-code.tsx';
import './enrolment-labels.css';

export interface EnrolmentLabel {
  readonly device: string;
  readonly token: string;
}

/** Limits the labels rendered at a time, so that drawing and printing stay fast. */
const LABELS_PER_BATCH = 120;

/** Printable enrolment QR codes, one per device. The rest of the page is hidden in print. */
export function EnrolmentLabels({ labels }: { readonly labels: readonly EnrolmentLabel[] }) {
  const t = texts.value.labels;
  const [from, setFrom] = useState(0);
  const sheets = Array.from(
    { length: Math.ceil(labels.length / LABELS_PER_BATCH) },
    (_, index) => index * LABELS_PER_BATCH,
  );
  return (
    <div class="enrolment">
      <div class="toolbar">
        {sheets.length > 1 && (
          <Select
            aria-label={t.devicesToPrint}
            value={from}
            options={sheets.map((first) => [
              first,
              t.pageRange(first + 1, Math.min(first + LABELS_PER_BATCH, labels.length), labels.length),
            ])}
            onValueChange={(value) => setFrom(Number(value))}
          />
        )}
        <button type="button" class="btn" onClick={() => print()}>
          {t.print}
        </button>
      </div>
      <ul class="labels">
        {labels.slice(from, from + LABELS_PER_BATCH).map(({ device, token }) => (
          <li key={device}>
            <QrCode text={enrolmentLink(device, token)} label={t.code(device)} />
            <div>
              <b>{device}</b>
              <code>{token}</code>
            </div>
          </li>
        ))}
      </ul>
    </div>
  );
}
