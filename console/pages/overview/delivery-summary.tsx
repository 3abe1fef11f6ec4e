import { Icon } from '../../components/icon.tsx';
import { summariseDeliveries, formatDelay, useDeliveries, isDeliveryDue } from '../../components/use-deliveries.ts';
import { reader, texts } from '../../i18n/texts.ts';

/** One line that says how many of an alert's notifications have been delivered. */
export function DeliverySummary({ alert }: { readonly alert: string }) {
  const t = texts.value;
  const known = useDeliveries(alert)?.filter(isDeliveryDue);
  if (known === undefined || known.length === 0) return null;
  const { all, arrived, medianS } = summariseDeliveries(known);
  return (
    <p class={arrived > 0 ? 'told arrived' : 'told'}>
      <Icon name={arrived > 0 ? 'check' : 'mail'} />
      <span>
        {t.told.title(arrived, all)}
        {medianS !== undefined && t.told.halfOf(formatDelay(medianS, t, reader.value.locale))}
      </span>
    </p>
  );
}
