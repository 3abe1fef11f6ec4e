import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import { Panel } from '../../components/layout.tsx';
import { texts } from '../../i18n/texts.ts';
import { Intensity } from '../../components/warned-places.tsx';
import { firstWarning } from './warning-times.ts';

/** Intensity and warning time of each warned place. */
export function ExpectedShaking({ alert }: { readonly alert: AlertDetails }) {
  const { earthquake: t, alert: words } = texts.value;
  const { places = [], state, wave } = alert;
  if (places.length === 0 || state === 'cancelled') return null;
  return (
    <Panel id="expected" class="expected" title={t.expectedShaking}>
      <table class="table">
        <thead>
          <tr>
            <th>{t.place}</th>
            <th>{t.intensity}</th>
            {wave !== null && <th class="num">{t.warningTime}</th>}
          </tr>
        </thead>
        <tbody>
          {places.map((place) => {
            const warning = firstWarning(alert, place);
            const seconds = Math.round(warning?.seconds ?? 0);
            return (
              <tr key={place.id}>
                <td>{place.named ? <b>{place.name}</b> : place.name}</td>
                <td>
                  <Intensity value={place.intensity} />
                </td>
                {wave !== null && (
                  <td class="num">
                    {seconds > 0 ? words.in(seconds) : t.noWarning}
                    {seconds > 0 && warning?.lowerClass !== undefined && (
                      <div class="small soft first-class">{t.firstExpected(warning.lowerClass)}</div>
                    )}
                  </td>
                )}
              </tr>
            );
          })}
        </tbody>
      </table>
      {wave !== null && <p class="hint">{t.warningHint}</p>}
    </Panel>
  );
}
