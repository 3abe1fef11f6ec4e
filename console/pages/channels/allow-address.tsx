import { networkAccessApi } from '../../../contracts/api/endpoints/network-access.ts';
import { allowableAddressOf, formatServerAddress } from '../../../core/health/address-failure.ts';
import { callApi } from '../../api/api.ts';
import { mayCall } from '../../api/permissions.ts';
import { useAction } from '../../components/use-action.ts';
import { networkTexts } from '../../i18n/network-access.ts';

interface Props {
  readonly failure: string | null | undefined;
  readonly onAllowed: () => unknown;
}

/** Offers to allow the private server that a delivery's failure names. Renders nothing for any other failure. */
export function AllowAddress({ failure, onAllowed }: Props) {
  const t = networkTexts.value.allowed;
  const { run, isBusy, error } = useAction();
  const server = allowableAddressOf(failure ?? '');
  if (server === undefined || !mayCall(networkAccessApi.allow)) return null;
  const allow = async (): Promise<void> => {
    await callApi(networkAccessApi.allow, { body: server });
    await onAllowed();
  };
  return (
    <div class="allow-address">
      <button type="button" class="btn main" disabled={isBusy} onClick={() => void run(allow)}>
        {t.allow}
      </button>
      <small role="status">{error ?? t.effect(formatServerAddress(server))}</small>
    </div>
  );
}
