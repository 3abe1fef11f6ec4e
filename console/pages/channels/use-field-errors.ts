import { useState } from 'preact/hooks';
import { ApiError } from '../../api/api-error.ts';
import { describeError } from '../../app/toast.tsx';
import { texts } from '../../i18n/texts.ts';

/** Messages by the name of their field. */
export type FieldErrors = ReadonlyMap<string, string>;

const NO_ERRORS: FieldErrors = new Map();

/**
 * Puts the API's validation errors at their fields. `describe` does so, and returns the message for the whole form.
 * @param names the fields that the form shows
 */
export function useFieldErrors(names: readonly string[]) {
  const [fieldErrors, setFieldErrors] = useState(NO_ERRORS);
  const describe = (failure: unknown): string => {
    const t = texts.value.channels;
    const errors = failure instanceof ApiError ? (failure.problem?.errors ?? []) : [];
    const located = errors.flatMap(({ pointer, detail }) => {
      const [, name = '', part = ''] = pointer.split('/');
      if (!names.includes(name)) return [];
      if (part === '') return [[name, t.fieldError(detail)] as const];
      const isEntry = /^\d+$/.test(part);
      return [
        isEntry
          ? ([name, t.entryError(Number(part) + 1, detail)] as const)
          : ([`${name}.${part}`, t.fieldError(detail)] as const),
      ];
    });
    setFieldErrors(new Map(located.toReversed()));
    return located.length > 0 && located.length === errors.length ? t.checkFields : describeError(failure);
  };
  return { fieldErrors, describe, clear: () => setFieldErrors(NO_ERRORS) };
}
