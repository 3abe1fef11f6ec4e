import type { ComponentChildren } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { gatewaysApi } from '../../../../contracts/api/endpoints/gateways.ts';
import { isUnheard, type NewSensor, type NewSensors } from '../../../../contracts/api/gateways.ts';
import { GATEWAY_SYNC_INTERVAL_S } from '../../../../contracts/protocol/gateway.ts';
import { callApi } from '../../../api/api.ts';
import { useApi } from '../../../api/use-api.ts';
import type { AsyncResource } from '../../../api/use-resource.ts';
import { describeError, showToast, withErrorToast } from '../../../app/toast.tsx';
import { useAction } from '../../../components/use-action.ts';
import { useUnsavedWarning } from '../../../components/use-unsaved-warning.ts';
import { gatewayTexts } from '../../../i18n/gateways/texts.ts';
import { matchesFilter } from '../text-filter.ts';
import { adoptionOf, keyOf, type InboxRow } from './drafts.ts';
import { InboxTable } from './inbox-table.tsx';
import { useRows } from './use-rows.ts';
import './inbox.css';

const MAX_ROWS = 100;

export const useNewSensors = (gateway?: string): AsyncResource<NewSensors> =>
  useApi(gatewaysApi.listNewSensors, { query: { gateway }, intervalMs: GATEWAY_SYNC_INTERVAL_S * 1000 });

export const countWaiting = (found: NewSensors | undefined): number =>
  found?.items.filter((sensor) => sensor.state === 'waiting' && !isUnheard(sensor)).length ?? 0;

const matches = ({ sensor, name, source, product, gateway }: NewSensor): boolean =>
  matchesFilter(sensor, name, source, product, gateway);

interface InboxProps {
  readonly from: AsyncResource<NewSensors>;
  /** Takes the place of the table while no sensor waits. */
  readonly empty: ComponentChildren;
}

/** One table that names, places and adopts new sensors. */
export function Inbox({ from, empty }: InboxProps) {
  const t = gatewayTexts.value;
  const { items = [], limits = [] } = from.current() ?? {};
  const { rows: all, change } = useRows(items);
  const [wantsIgnored, setWantsIgnored] = useState(false);
  const { run, isBusy } = useAction();
  const region = useRef<HTMLDivElement>(null);
  const ignored = all.filter(({ sensor }) => sensor.state === 'ignored');
  const waiting = all.filter(({ sensor }) => sensor.state !== 'ignored');
  const showsIgnored = wantsIgnored && ignored.length > 0;
  const matching = (showsIgnored ? ignored : waiting).filter(({ sensor }) => matches(sensor));
  const rows = matching.slice(0, MAX_ROWS);
  const selected = rows.filter(({ draft }) => draft.isSelected);
  useUnsavedWarning(waiting.some(({ draft }) => draft.isEdited && draft.isSelected));

  /** The pressed button may go with the rows, so the focus moves to their place. */
  const act = (task: () => Promise<void>): void =>
    void run(async () => {
      await withErrorToast(task)();
      from.reload();
      region.current?.focus({ preventScroll: true });
    });
  const adoptRow = async (row: InboxRow): Promise<boolean> => {
    const { gateway: id, sensor } = row.sensor;
    try {
      await callApi(gatewaysApi.adopt, { params: { id }, body: adoptionOf(sensor, row.draft) });
      from.mutate((data) => ({ ...data, items: data.items.filter((each) => keyOf(each) !== row.key) }));
      return true;
    } catch (error) {
      change([row], { error: describeError(error) });
      return false;
    }
  };
  const adopt = async (): Promise<void> => {
    change(selected, { error: undefined });
    let adopted = 0;
    for (const row of selected) if (await adoptRow(row)) adopted += 1;
    showToast(t.inbox.adopted(adopted, selected.length - adopted));
  };
  const toggleIgnored = async (): Promise<void> => {
    for (const id of new Set(selected.map(({ sensor }) => sensor.gateway))) {
      const sensors = selected.flatMap(({ sensor }) => (sensor.gateway === id ? sensor.sensor : []));
      await callApi(gatewaysApi.ignore, { params: { id }, body: { sensors, ignored: !showsIgnored } });
    }
    change(selected, { isSelected: showsIgnored });
    setWantsIgnored(false);
  };

  return (
    <div ref={region} class="inbox" tabIndex={-1}>
      {rows.length === 0 && empty}
      {rows.length > 0 && (
        <section class="panel" aria-label={showsIgnored ? t.inbox.ignoredTitle : t.inbox.title}>
          <fieldset disabled={isBusy}>
            <InboxTable rows={rows} change={change} limits={limits} />
            {matching.length > MAX_ROWS && <p class="body soft">{t.more(matching.length - MAX_ROWS)}</p>}
            <footer>
              <span class="soft">{t.inbox.siteHint}</span>
              <button class="btn bare" disabled={selected.length === 0} onClick={() => act(toggleIgnored)}>
                {showsIgnored ? t.inbox.stopIgnoring : t.inbox.ignore}
              </button>
              <button class="btn main" disabled={selected.length === 0} onClick={() => act(adopt)}>
                {t.inbox.adopt(selected.length)}
              </button>
            </footer>
          </fieldset>
        </section>
      )}
      {ignored.length > 0 && (
        <button class="link small" onClick={() => setWantsIgnored(!showsIgnored)}>
          {showsIgnored ? t.inbox.showNew : t.inbox.showIgnored(ignored.length)}
        </button>
      )}
    </div>
  );
}
