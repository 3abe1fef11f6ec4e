import { networkAccessApi } from '../../../contracts/api/endpoints/network-access.ts';
import { allowableAddressOf, formatServerAddress } from '../../../core/health/address-failure.ts';
import { callApi } from '../../api/api.ts';
import { mayCall } from '../../api/permissions.ts';
import type { TestOutcome } from '../../components/send-channel-test.ts';
import { useAction } from '../../components/use-action.ts';
import { networkTexts } from '../../i18n/network-access.ts';

const MAX_TESTS = 5;
const PAUSE_MS = 1000;

interface Props {
  readonly failure: string | null | undefined;
  /** Tests the channel again. */
  readonly onAllowed: () => Promise<TestOutcome | undefined>;
}

/** Offers to allow the private server that a delivery's failure names. Renders nothing for any other failure. */
export function AllowAddress({ failure, onAllowed }: Props) {
  const t = networkTexts.value.allowed;
  const { run, isBusy, error } = useAction();
  const server = allowableAddressOf(failure ?? '');
  if (server === undefined || !mayCall(networkAccessApi.allow)) return null;
  const allow = async (): Promise<void> => {
    await callApi(networkAccessApi.allow, { body: server });
    // The notifier reads the allowed addresses a moment later, so it may still refuse the first test.
    for (let attempt = 0; attempt < MAX_TESTS; attempt += 1) {
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
      const outcome = await onAllowed();
      if (allowableAddressOf(outcome?.reason ?? '') === undefined) return;
    }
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
