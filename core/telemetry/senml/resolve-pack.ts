import { z } from 'zod';
import { boundingLists } from '../../bounded-lists.ts';
import type { DeviceId } from '../../identity/ids.ts';
import { failureResult, successResult, type Result } from '../../result.ts';
import { MAX_READINGS_PER_PACK } from '../reading.ts';
import { explainFieldTypeError } from './errors/field-type-error.ts';
import { metricOfName, nameMetric } from './errors/name-metric.ts';
import { SenmlRecord } from './record.ts';
import {
  MAX_REPORTED_PACK_ERRORS,
  SenmlResolver,
  toJsonPointer,
  type SenmlResolveContext,
  type PackValidationError,
  type ResolvedSenmlPack,
} from './resolver.ts';

const MAX_STRING_LENGTH = 4096;
// oxlint-disable-next-line no-control-regex -- PostgreSQL text cannot hold NUL.
const UNSTORABLE = /\u0000|[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/;

const text = z.string().refine((value) => !UNSTORABLE.test(value), 'contains NUL or a lone surrogate: remove it');

const recordSchema = z
  .object({
    bver: z.number().refine(Number.isInteger, 'bver must be an integer: omit it'),
    bn: text,
    bt: z.number(),
    bu: text,
    bv: z.number(),
    bs: z.number(),
    n: text,
    u: text,
    v: z.number(),
    vs: text.max(MAX_STRING_LENGTH, `a string has at most ${MAX_STRING_LENGTH} characters`),
    vb: z.boolean(),
    vd: z.unknown(),
    s: z.number(),
    t: z.number(),
    ut: z.number(),
    vi_: z.custom<unknown[]>(
      Array.isArray,
      'vi_ must be an array of integers; in CBOR, also whole 16-bit samples with tag 77 or 32-bit samples with tag 78',
    ),
    e_: z.number(),
    dt_: z.number(),
  })
  .partial();

const packSchema = z
  .array(recordSchema)
  .min(1, 'a pack has at least one record')
  .max(MAX_READINGS_PER_PACK, `a pack has at most ${MAX_READINGS_PER_PACK} records: send several packs`);

/** Checks the field types of a fully decoded SenML document, then resolves its records. */
export function resolveSenmlPack(
  input: unknown,
  context: SenmlResolveContext,
): Result<ResolvedSenmlPack, readonly PackValidationError[]> {
  // Only for overlong packs, because the bounded schema validates long valid ones twice.
  const isOverlong = Array.isArray(input) && input.length > MAX_READINGS_PER_PACK;
  const parsed = (isOverlong ? boundingLists(packSchema) : packSchema).safeParse(input);
  if (!parsed.success) {
    const issues = parsed.error.issues.slice(0, MAX_REPORTED_PACK_ERRORS);
    return failureResult(
      issues.map((issue) => ({
        pointer: toJsonPointer(issue.path),
        detail: nameMetric(findMetric(input, issue.path[0], context.deviceId), explainIssue(input, issue)),
      })),
    );
  }
  const resolver = new SenmlResolver(context);
  for (const [index, fields] of parsed.data.entries()) {
    const labels = Object.keys((input as object[])[index] ?? {});
    // Earlier releases ignored `__proto__`, although it ends in an underscore.
    const unknownLabels = labels.filter((label) => label !== '__proto__' && !Object.hasOwn(recordSchema.shape, label));
    resolver.add(Object.assign(new SenmlRecord(), fields, unknownLabels.length > 0 && { unknownLabels }));
  }
  const resolved = resolver.finish();
  const isRestated = resolved.ok && (input as object[]).every(isRestatedState);
  return isRestated ? successResult({ ...resolved.value, isRestated }) : resolved;
}

const isRestatedState = (record: object): boolean => 'vb' in record && 'restated' in record && record.restated === true;

const namesSchema = z.object({ bn: z.string().optional(), n: z.string().optional() });

/** The metric of a record in a pack that the schema rejected. Undefined if its name is unusable too. */
function findMetric(input: unknown, index: PropertyKey | undefined, deviceId: DeviceId): string | undefined {
  if (!Array.isArray(input) || typeof index !== 'number') return undefined;
  const names = input.slice(0, index + 1).map((record) => namesSchema.safeParse(record).data);
  const own = names.at(-1);
  const baseName = names.findLast((each) => each?.bn !== undefined)?.bn ?? '';
  return own && metricOfName(baseName + (own.n ?? ''), deviceId);
}

/** The schema has its own messages for everything but a wrong type. */
function explainIssue(input: unknown, { code, path, message }: z.core.$ZodIssue): string {
  if (code !== 'invalid_type') return message;
  const [index, label] = path;
  if (index === undefined) return 'a pack is an array of records: [{"n":"temperature","u":"Cel","v":21.5}]';
  if (label === undefined) return 'a record is an object: {"n":"temperature","u":"Cel","v":21.5}';
  const record: unknown = Array.isArray(input) ? input[Number(index)] : undefined;
  return explainFieldTypeError(record, String(label));
}
