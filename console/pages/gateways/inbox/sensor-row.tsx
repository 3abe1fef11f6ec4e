import { isPlainSender } from '../../../../contracts/api/gateways.ts';
import type { Limit } from '../../../../contracts/api/limits.ts';
import { MAX_METRICS_PER_DEVICE } from '../../../../core/telemetry/reading.ts';
import { Select } from '../../../components/form.tsx';
import { Icon } from '../../../components/icon.tsx';
import type { Zones } from '../../../components/use-zones.ts';
import { gatewayTexts } from '../../../i18n/gateways/texts.ts';
import { TimeAgo } from '../gateway-status.tsx';
import { nameOfSource } from '../source-name.ts';
import { needsMapping, takesSite, type Draft, type InboxRow } from './drafts.ts';
import { LimitSource } from './inherited-limit.tsx';
import { findMissedLimit } from './missed-limit.ts';
import { sentValuesOf, type SentValue } from './sent-values.ts';
import type { SharedUnit } from './share-unit.ts';
import { SiteSelect } from './site-select.tsx';
import { UnreadFields } from './unread-fields.tsx';
import { ValueLine } from './value-line.tsx';

interface SensorRowProps {
  readonly row: InboxRow;
  readonly zones: Zones;
  readonly limits: readonly Limit[] | undefined;
  readonly showsGateway: boolean;
  readonly onChange: (change: Partial<Draft>) => void;
  readonly onSite: (name: string) => void;
  readonly unitOf: (sent: SentValue) => SharedUnit;
  readonly onOptions: () => void;
}

/** Enter goes on to the next name. It must not adopt a table that is half filled in. */
function focusNextName(event: KeyboardEvent & { readonly currentTarget: HTMLInputElement }): void {
  if (event.key !== 'Enter' || event.isComposing) return;
  const next = event.currentTarget.closest('tbody')?.nextElementSibling?.querySelector<HTMLInputElement>('.input');
  next?.focus();
  next?.select();
}

export function SensorRow({ row, zones, limits, showsGateway, unitOf, onChange, onSite, onOptions }: SensorRowProps) {
  const t = gatewayTexts.value;
  const { sensor, draft } = row;
  const id = sensor.sensor;
  const edit = (change: Partial<Draft>): void => onChange({ ...change, isEdited: true, isSelected: true });
  const origin = [sensor.product, nameOfSource(sensor.source), showsGateway && sensor.gateway]
    .filter(Boolean)
    .join(' · ');
  return (
    <tbody>
      <tr>
        <td>
          <input
            type="checkbox"
            aria-label={t.inbox.select(id)}
            checked={draft.isSelected}
            onChange={(event) => onChange({ isSelected: event.currentTarget.checked })}
          />
        </td>
        <td>
          <input
            class="input"
            aria-label={t.inbox.nameOf(id)}
            value={draft.name}
            placeholder={draft.resume ? (sensor.name ?? draft.device) : t.name}
            maxLength={100}
            autocomplete="off"
            enterkeyhint="next"
            onInput={(event) => edit({ name: event.currentTarget.value })}
            onKeyDown={focusNextName}
          />
          <p class="from">
            <code>{id}</code>
            {!draft.resume && draft.device !== '' && ` → ${draft.device}`}
          </p>
          <p class="from">
            {origin}
            {sensor.last_seen !== null && (
              <>
                {' · '}
                <TimeAgo ms={sensor.last_seen * 1000} />
              </>
            )}
          </p>
        </td>
        <td>
          {(takesSite(row) || draft.site !== '') && (
            <SiteSelect label={t.inbox.siteOf(id)} zones={zones} value={draft.site} onChoose={onSite} />
          )}
          <button type="button" class="link options" aria-label={t.optionsFor(id)} onClick={onOptions}>
            {t.options}
          </button>
        </td>
        <td>
          <Values limits={draft.resume ? undefined : limits} {...{ row, unitOf, edit, onOptions }} />
        </td>
      </tr>
      <tr class="notes">
        <td colSpan={4}>
          {draft.resume && <p class="remark">{t.inbox.resumes(draft.device)}</p>}
          {sensor.state === 'retired' && !draft.resume && <p class="remark">{t.inbox.retired}</p>}
          <UnreadFields row={row} onChange={(fields) => edit({ fields })} onOptions={onOptions} />
          {draft.error !== undefined && (
            <p class="remark failure" role="alert">
              <Icon name="cross" /> <b>{t.inbox.notAdopted}</b> {draft.error}
            </p>
          )}
        </td>
      </tr>
    </tbody>
  );
}

interface ValuesProps extends Pick<SensorRowProps, 'row' | 'limits' | 'unitOf' | 'onOptions'> {
  readonly edit: SensorRowProps['onChange'];
}

function Values({ row: { sensor, draft }, limits, unitOf, edit, onOptions }: ValuesProps) {
  const t = gatewayTexts.value;
  if (sensor.station !== undefined) return <p class="plain">{t.notSubscribed}</p>;
  if (sensor.models !== undefined && !draft.resume)
    return (
      <Select
        aria-label={t.inbox.modelOf(sensor.sensor)}
        value={draft.model}
        options={[['', t.chooseModel], ...sensor.models.map((model) => [model, model] as const)]}
        onValueChange={(model) => edit({ model })}
      />
    );
  const values = sentValuesOf(sensor, draft.fields);
  const offline = limits?.find((limit) => limit.offline && !limit.exempt);
  return (
    <>
      {values.length === 0 && <p class="plain">{needsMapping(sensor, draft) ? t.inbox.needsMapping : t.noValues}</p>}
      {sensor.values.length >= MAX_METRICS_PER_DEVICE && (
        <p class="remark">
          <b>{t.inbox.full(MAX_METRICS_PER_DEVICE)}</b> {isPlainSender(sensor) && t.inbox.fullHint}
        </p>
      )}
      {values.map((sent) => (
        <ValueLine
          key={sent.field}
          sensor={sensor.sensor}
          // A mapping would replace the one that the resumed device has.
          sent={draft.resume ? { ...sent, unmapped: undefined, isGuessed: false, word: undefined } : sent}
          missed={limits && findMissedLimit(sent, values, limits)}
          shared={unitOf(sent)}
          {...{ limits, onOptions }}
        />
      ))}
      {offline !== undefined && (
        <div class="metric silence">
          <span class="limit">
            {t.inbox.offline} <LimitSource limit={offline} />
          </span>
        </div>
      )}
    </>
  );
}
