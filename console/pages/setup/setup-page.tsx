import { networkAccessApi } from '../../../contracts/api/endpoints/network-access.ts';
import { useApi } from '../../api/use-api.ts';
import { navigate } from '../../app/router.ts';
import { Loading } from '../../components/async-content.tsx';
import { Form } from '../../components/form.tsx';
import { PageLayout } from '../../components/layout.tsx';
import { MonitorsChoice, saveMonitorsChoice } from '../../components/monitors-choice.tsx';
import { setupTexts } from '../../i18n/setup.ts';
import { overview } from '../../live/overview.ts';
import { restoreChecklists } from '../overview/checklist.tsx';
import { AllowedAddressesPanel } from './allowed-addresses-panel.tsx';
import { LanPanel } from './lan-panel.tsx';
import '../people/people.css';
import './setup-page.css';

/** Short enough to notice the end of a restart. */
const REFRESH_INTERVAL_MS = 2000;

export function SetupPage() {
  const t = setupTexts.value;
  const network = useApi(networkAccessApi.get, { intervalMs: REFRESH_INTERVAL_MS });
  const access = network.data.value;
  const save = async (form: FormData): Promise<void> => {
    await saveMonitorsChoice(form);
    restoreChecklists();
    navigate('/');
  };
  return (
    <PageLayout class="setup-page" title={t.title}>
      {overview.value === undefined ? (
        <Loading />
      ) : (
        <Form class="panel" onSubmit={save}>
          <MonitorsChoice />
          <p class="soft">{t.effect}</p>
          <button class="btn main">{t.save}</button>
        </Form>
      )}
      {access && <LanPanel access={access} />}
      {access && <AllowedAddressesPanel access={access} reload={network.reload} />}
    </PageLayout>
  );
}
