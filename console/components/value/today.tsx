import { formatConsumption, type Amount } from '../../format/values.ts';
import { meterTexts } from '../../i18n/meters.ts';

/** `Today 31 kWh` */
export function Today(amount: Amount) {
  const t = meterTexts.value;
  if (amount.consumption === null) return <b class="text">{t.noneToday}</b>;
  return (
    <b>
      <small>{t.today}</small> {formatConsumption({ ...amount, estimated: false })}
    </b>
  );
}
