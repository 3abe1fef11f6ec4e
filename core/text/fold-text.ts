const NON_ASCII = /\P{ASCII}/u;
const MARKS = /\p{M}/gu;

/** Text without accents and in lower case, for matching. A search folds every device's name, so ASCII takes a shortcut. */
export function foldText(text: string): string {
  const plain = NON_ASCII.test(text) ? text.normalize('NFD').replace(MARKS, '') : text;
  return plain.toLowerCase();
}
