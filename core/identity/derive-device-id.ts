/**
 * Ids that are also fixed path segments below `/v1/devices/` or the console's `/devices/`. New devices cannot have them.
 * A test compares this list with the route tables.
 */
export const RESERVED_DEVICE_IDS: ReadonlySet<string> = new Set([
  'activity',
  'blind-spots',
  'export',
  'imports',
  'map',
]);

/** The path parameter for a device. A leading `~` tells a device from the route of the same name. */
export const devicePathParam = (id: string): string => (RESERVED_DEVICE_IDS.has(id) ? `~${id}` : id);

export const devicePathSegment = (id: string): string => encodeURIComponent(devicePathParam(id));

const MAX_SLUG_LENGTH = 56;

/** Greek, Cyrillic, and the Latin letters that Unicode does not decompose to ASCII. */
const TRANSLITERATIONS = new Map(
  `ßss æae œoe øo đd ðd łl ıi þth αa βv γg δd εe ζz ηi θth ιi κk λl μm νn ξx οo πp ρr σs ςs τt υy φf χch ψps ωo
   аa бb вv гg ґg дd еe єye жzh зz иi іi јj кk лl мm нn оo пp рr сs тt уu фf хkh цts чch шsh щshch ъ ыy ь эe юyu яya`
    .split(/\s+/)
    .map((pair) => [pair.charAt(0), pair.slice(1)]),
);

/**
 * Derives a valid, unreserved device id from a name: "Cámara 2" becomes `camara-2`. If the name has letters without a
 * Latin spelling, a hash of it is appended, so that different names get different ids and equal names equal ones.
 * @param isTaken ids for which it returns true are avoided by appending `-2`, `-3` and so on
 */
export function deriveDeviceId(name: string, isTaken: (id: string) => boolean = () => false): string {
  const plain = name.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase();
  const latin = Array.from(plain, (letter) => TRANSLITERATIONS.get(letter) ?? letter).join('');
  const slug = latin
    .replace(/[^a-z0-9]+/g, '-')
    .slice(0, MAX_SLUG_LENGTH)
    .replace(/^-+|-+$/g, '');
  const isLossy = slug === '' || /(?![a-z0-9])[\p{L}\p{N}]/u.test(latin);
  const base = isLossy
    ? [/[a-z]/.test(slug) ? '' : 'device', slug, shortHash(name.trim().normalize('NFC'))].filter(Boolean).join('-')
    : RESERVED_DEVICE_IDS.has(slug)
      ? `${slug}-device`
      : slug;
  let id = base;
  for (let suffix = 2; isTaken(id); suffix += 1) id = `${base}-${suffix}`;
  return id;
}

/** FNV-1a, as six base-36 digits. */
function shortHash(text: string): string {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i += 1) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return (hash >>> 0).toString(36).padStart(6, '0').slice(-6);
}
