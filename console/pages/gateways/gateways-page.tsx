import { useState } from 'preact/hooks';
import { gatewaysApi } from '../../../contracts/api/endpoints/gateways.ts';
import type { AddedGateway } from '../../../contracts/api/gateways.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { useApi } from '../../api/use-api.ts';
import { navigate } from '../../app/router.ts';
import { AsyncList, EmptyState } from '../../components/async-content.tsx';
import { ConfirmButton } from '../../components/dialog.tsx';
import { TextField } from '../../components/form.tsx';
import { PageLayout, Table } from '../../components/layout.tsx';
import { getFormText } from '../../format/form-data.ts';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { showsSeismic } from '../../live/overview.ts';
import { formatQueue, GatewayFaults, GatewayStateBadge } from './gateway-status.tsx';
import { requestGatewayToken, SetupDialog } from './setup-dialog.tsx';
import './gateways.css';

const REFRESH_INTERVAL_MS = 5000;

export function GatewaysPage() {
  const t = gatewayTexts.value;
  const gateways = useApi(gatewaysApi.list, { intervalMs: REFRESH_INTERVAL_MS });
  const [added, setAdded] = useState<AddedGateway>();
  const mayChange = hasGlobalRole('operator');
  const showsVotes = showsSeismic.value || gateways.data.value?.items.some(({ trusted }) => trusted) === true;
  const addButton = (
    <div class="end">
      <ConfirmButton
        class="btn main"
        label={t.add}
        title={t.add}
        submitLabel={t.add}
        onSubmit={async (form) => setAdded(await requestGatewayToken(getFormText(form, 'id')))}
      >
        <TextField
          label={t.name}
          hint={t.nameHint}
          name="id"
          required
          pattern="[a-z0-9][a-z0-9\-]*"
          maxLength={64}
          autocapitalize="none"
        />
      </ConfirmButton>
    </div>
  );
  return (
    <PageLayout title={t.title} class="gateways" header={mayChange && addButton}>
      <p class="soft">{t.hint}</p>
      {showsSeismic.value && (
        <p>
          {t.publicHint}{' '}
          <a class="link" href="/plan">
            {t.publicLink}
          </a>
        </p>
      )}
      <section class="panel" aria-label={t.title}>
        <AsyncList from={gateways} empty={<EmptyState title={t.none} hint={t.noneHint} />}>
          {(found) => (
            <Table
              class="cards inline labelled"
              columns={[t.name, t.status, t.devices, ...(showsVotes ? [t.votes] : []), t.queue]}
            >
              {found.map((gateway) => (
                <tr key={gateway.id}>
                  <td>{mayChange ? <a href={`/gateways/${gateway.id}`}>{gateway.id}</a> : gateway.id}</td>
                  <td>
                    <GatewayStateBadge state={gateway.state} />
                    <GatewayFaults {...gateway} />
                  </td>
                  <td>{t.deviceCount(gateway.devices)}</td>
                  {showsVotes && (
                    <td data-label={gateway.state === 'revoked' ? undefined : t.votes}>
                      {gateway.state !== 'revoked' && (gateway.trusted ? t.trusted : t.oneVote)}
                    </td>
                  )}
                  <td data-label={formatQueue(gateway) ? t.queue : undefined}>{formatQueue(gateway)}</td>
                </tr>
              ))}
            </Table>
          )}
        </AsyncList>
      </section>
      {added !== undefined && <SetupDialog added={added} onClose={() => navigate(`/gateways/${added.id}`)} />}
    </PageLayout>
  );
}
