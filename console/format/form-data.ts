/** The text of a form field; empty if the form has no such field. */
export function getFormText(form: FormData, name: string): string {
  const value = form.get(name);
  return typeof value === 'string' ? value : '';
}

/** Accepts a decimal comma. Non-numeric text is sent as typed, so that the API's error quotes it. */
export function degreesOf(text: string): number | string {
  const degrees = Number(text.replace(',', '.').replace('\u2212', '-'));
  return text.trim() === '' || Number.isNaN(degrees) ? text : degrees;
}
