/** Picks the singular form for a count of 1 and the plural otherwise, which is the rule in English and Spanish. */
export const plural = (count: number, one: string, other: string): string => (count === 1 ? one : other);
