import { Icon } from '../../components/icon.tsx';
import { figuresOf, formatWait, useDeliveries, wasMeant } from '../../components/use-deliveries.ts';
import { reader, texts } from '../../i18n/texts.ts';

/** One line that says how many of an alert's notifications have been delivered. */
export function DeliverySummary({ alert }: { readonly alert: string }) {
  const t = texts.value;
  const known = useDeliveries(alert)?.filter(wasMeant);
  if (known === undefined || known.length === 0) return null;
  const { all, arrived, halfS: medianS } = figuresOf(known);
  return (
    <p class={arrived > 0 ? 'told arrived' : 'told'}>
      <Icon name={arrived > 0 ? 'check' : 'mail'} />
      <span>
        {t.told.title(arrived, all)}
        {medianS !== undefined && t.told.halfOf(formatWait(medianS, t, reader.value.locale))}
      </span>
    </p>
  );
}
