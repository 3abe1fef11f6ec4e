import { networkAccessApi } from '../../../contracts/api/endpoints/network-access.ts';
import type { NetworkAccess } from '../../../contracts/api/network-access.ts';
import { formatServerAddress, type ServerAddress } from '../../../core/health/address-failure.ts';
import { callApi } from '../../api/api.ts';
import { ConfirmButton } from '../../components/dialog.tsx';
import { ListRow, Panel } from '../../components/layout.tsx';
import { networkTexts } from '../../i18n/network-access.ts';

interface Props {
  readonly access: NetworkAccess;
  readonly reload: () => void;
}

export function AllowedAddressesPanel({ access, reload }: Props) {
  const t = networkTexts.value.allowed;
  const networks = access.allowed_networks.join(', ');
  const howToAdd = access.is_supervised ? t.howToAdd : t.onlyBySetting;
  const withdraw = async (server: ServerAddress): Promise<void> => {
    await callApi(networkAccessApi.withdraw, { params: server });
    reload();
  };
  return (
    <Panel id="private-servers" title={t.title}>
      <p class="setup-body">{networks === '' ? howToAdd : t.bySetting(networks)}</p>
      <ul>
        {access.allowed_addresses.map((server) => (
          <ListRow
            key={formatServerAddress(server)}
            icon="check"
            title={formatServerAddress(server)}
            description={t.isAllowed}
          >
            <ConfirmButton
              class="link act"
              label={t.withdraw}
              title={t.withdrawTitle(formatServerAddress(server))}
              hint={t.withdrawEffect}
              submitLabel={t.withdraw}
              onSubmit={() => withdraw(server)}
            />
          </ListRow>
        ))}
      </ul>
    </Panel>
  );
}
