import { limitsApi } from '../../../contracts/api/endpoints/rules.ts';
import { callApi } from '../../api/api.ts';
import { Checkbox, Form } from '../../components/form.tsx';
import { MonitorsChoice, saveMonitorsChoice } from '../../components/monitors-choice.tsx';
import { setupTexts } from '../../i18n/setup.ts';
import { language } from '../../i18n/texts.ts';
import './setup.css';

/** The question of the first start, with the offline switch for all devices. */
export function MonitorsQuestion({ onAnswered }: { readonly onAnswered: () => void }) {
  const t = setupTexts.value;
  const answer = async (form: FormData): Promise<void> => {
    // The switch goes first: if it is refused, the question stays.
    if (form.has('offline')) {
      await callApi(limitsApi.set, { query: { language: language.value }, body: { offline: true } });
    }
    await saveMonitorsChoice(form);
    onAnswered();
  };
  return (
    <Form class="panel setup question" onSubmit={answer}>
      <MonitorsChoice />
      <Checkbox class="offline" name="offline" label={t.offline} defaultChecked />
      <button class="btn main">{t.proceed}</button>
    </Form>
  );
}
