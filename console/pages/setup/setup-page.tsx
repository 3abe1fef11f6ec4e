import { navigate } from '../../app/router.ts';
import { Loading } from '../../components/async-content.tsx';
import { Form } from '../../components/form.tsx';
import { PageLayout } from '../../components/layout.tsx';
import { MonitorsChoice, saveMonitorsChoice } from '../../components/monitors-choice.tsx';
import { setupTexts } from '../../i18n/setup.ts';
import { overview } from '../../live/overview.ts';
import { restoreChecklists } from '../overview/checklist.tsx';
import './setup-page.css';

export function SetupPage() {
  const t = setupTexts.value;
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
    </PageLayout>
  );
}
