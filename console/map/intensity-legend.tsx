import { WARNING_INTENSITY } from '../../core/seismology/intensity.ts';
import { intensityNumeral } from '../components/earthquake.ts';
import { texts } from '../i18n/texts.ts';
import { CLASS_OPACITY, type IntensityArea } from './intensity-rings.ts';

export function IntensityLegend({ areas }: { readonly areas: readonly IntensityArea[] }) {
  const t = texts.value.earthquake;
  if (areas.length === 0) return null;
  return (
    <div class="over mmi-legend">
      <p>{t.intensityLegend}</p>
      <ul>
        {areas.map(({ intensityClass }) => (
          <li key={intensityClass}>
            <i style={{ '--opacity': 1 - (1 - CLASS_OPACITY) ** (intensityClass - WARNING_INTENSITY + 1) }} />
            <b>{intensityNumeral(intensityClass)}</b> <span>{t.className(intensityClass)}</span>
          </li>
        ))}
      </ul>
    </div>
  );
}
