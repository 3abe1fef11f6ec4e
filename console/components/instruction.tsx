import type { AlertDetails } from '../../contracts/api/alerts.ts';
import { texts } from '../i18n/texts.ts';

export function Instruction({ alert }: { readonly alert: Pick<AlertDetails, 'state' | 'instruction'> }) {
  if (alert.state !== 'active' || alert.instruction === undefined) return null;
  return (
    <p class="why">
      <b>{texts.value.alertPage.instruction}</b> {alert.instruction}
    </p>
  );
}
