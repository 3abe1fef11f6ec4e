/** Slugifies a name: `Sirens of Ometepec` becomes `sirens-of-ometepec`. */
export function slugifyName(name: string): string {
  const plain = name
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .slice(0, 64);
  return plain.replace(/^-+|-+$/g, '') || 'unnamed';
}
