import type { PublicApiSurface } from './public-names.ts';

/** Lists removed names, and inputs that a released command or service newly requires. */
export function compareNames(released: PublicApiSurface, current: PublicApiSurface): string[] {
  const isOfReleased = (input: string): boolean => released.provided.includes(input.slice(0, input.indexOf(': ')));
  return [
    ...released.provided.filter((name) => !current.provided.includes(name)).map((name) => `${name}: removed`),
    ...current.required
      .filter((input) => isOfReleased(input) && !released.required.includes(input))
      .map((input) => `${input} now required`),
  ];
}
