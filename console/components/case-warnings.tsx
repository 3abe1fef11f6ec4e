import { findCaseVariants } from '../../core/text/case-variants.ts';
import { pickerTexts } from '../i18n/pickers.ts';
import { useDeviceScope } from './fleet-pickers.tsx';
import { Icon } from './icon.tsx';

interface Props {
  readonly tags: readonly string[];
  readonly site?: string;
  /** The saved values of the device being edited, which does not count as another device. */
  readonly saved?: { readonly tags: readonly string[]; readonly site: string | null };
}

type Counts = readonly { readonly name: string; readonly devices: number }[];

const usedByOthers = (counts: Counts = [], own: readonly (string | null)[] = []): readonly string[] =>
  counts.filter(({ name, devices }) => devices > (own.includes(name) ? 1 : 0)).map(({ name }) => name);

/** Warns of tags and a site that other devices have in a different case, because both are matched exactly. */
export function CaseWarnings({ tags, site = '', saved }: Props) {
  const t = pickerTexts.value;
  const { summary } = useDeviceScope();
  const otherTags = usedByOthers(summary?.tags, saved?.tags).filter((name) => !tags.includes(name));
  const otherSites = usedByOthers(summary?.sites, [saved?.site ?? null]);
  const warnings = [
    ...[...new Set(tags)].flatMap((tag) => findCaseVariants(tag, otherTags).map((other) => t.tagCase(tag, other))),
    ...findCaseVariants(site.trim(), otherSites).map((other) => t.siteCase(site.trim(), other)),
  ];
  if (warnings.length === 0) return null;
  return (
    <p class="notice warning" role="alert">
      <Icon name="moderate" />
      {warnings.join(' ')}
    </p>
  );
}
