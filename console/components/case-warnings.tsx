import { findCaseVariants } from '../../core/text/case-variants.ts';
import { pickerTexts } from '../i18n/pickers.ts';
import { useDeviceScope } from './fleet-pickers.tsx';
import { Icon } from './icon.tsx';

interface Props {
  readonly tags: readonly string[];
  /** The saved tags of the device being edited, which does not count as another device. */
  readonly saved?: readonly string[];
}

/** Warns of tags that other devices have in a different case, because tags are matched exactly. */
export function CaseWarnings({ tags, saved = [] }: Props) {
  const t = pickerTexts.value;
  const { summary } = useDeviceScope();
  const others = (summary?.tags ?? [])
    .filter(({ name, devices }) => !tags.includes(name) && devices > (saved.includes(name) ? 1 : 0))
    .map(({ name }) => name);
  const warnings = [...new Set(tags)].flatMap((tag) =>
    findCaseVariants(tag, others).map((other) => t.tagCase(tag, other)),
  );
  if (warnings.length === 0) return null;
  return (
    <p class="notice warning" role="alert">
      <Icon name="moderate" />
      {warnings.join(' ')}
    </p>
  );
}
