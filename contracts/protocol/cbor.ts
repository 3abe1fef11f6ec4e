import { decode, Tokenizer, Type, type DecodeOptions } from 'cborg';

export interface CborParseOptions {
  /** Whether floats are allowed. Where they are, 1.0 is indistinguishable from 1. */
  readonly floats: boolean;
  /** Whether indefinite lengths and non-minimal integer and length encodings are allowed. */
  readonly loose: boolean;
  readonly tags?: DecodeOptions['tags'];
}

/**
 * Decodes exactly one CBOR item (RFC 8949), with maps as Map. Returns undefined for anything that decoders could
 * interpret differently: duplicate keys, keys other than integers or text, invalid UTF-8, integers beyond 2^53, unknown
 * tags and trailing bytes.
 */
export function parseCbor(
  bytes: Uint8Array,
  { floats, loose, tags }: CborParseOptions,
): { value: unknown } | undefined {
  const options: DecodeOptions = {
    allowIndefinite: loose,
    strict: !loose,
    allowUndefined: false,
    allowBigInt: false,
    useMaps: true,
    rejectDuplicateMapKeys: true,
    retainStringBytes: true,
    ...(tags !== undefined && { tags }),
  };
  const tokenizer = new StrictTokenizer(bytes, options, floats);
  try {
    const value: unknown = decode(bytes, { ...options, tokenizer });
    return { value };
  } catch {
    // Catch everything: the decoder has no error class, and excessive nesting throws a RangeError.
    return undefined;
  }
}

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

type Token = ReturnType<Tokenizer['next']>;

/** An array, map or tag whose items are still being read. */
interface OpenContainer {
  readonly isMap: boolean;
  /** Expected item count, counting map keys and values separately; Infinity for indefinite length. */
  readonly expected: number;
  read: number;
}

class StrictTokenizer extends Tokenizer {
  readonly #floats: boolean;
  readonly #open: OpenContainer[] = [];

  constructor(bytes: Uint8Array, options: DecodeOptions, floats: boolean) {
    super(bytes, options);
    this.#floats = floats;
  }

  override next(): Token {
    const token = super.next();
    if (Type.equals(token.type, Type.float) && !this.#floats) throw new Error('a float');
    // The library replaces invalid UTF-8 and strips a byte order mark. Decode again to throw on the former and keep the
    // latter.
    if (Type.equals(token.type, Type.string) && token.byteValue !== undefined) {
      token.value = utf8.decode(token.byteValue);
    }
    this.#trackNesting(token);
    return token;
  }

  /**
   * Tracks nesting to validate map keys: the library would accept 2.0 as key 2, and miss duplicate byte-string keys.
   */
  #trackNesting(token: Token): void {
    const parent = this.#open.at(-1);
    if (Type.equals(token.type, Type.break)) {
      // The library would accept a break code as a map value.
      if (parent?.expected !== Infinity || (parent.isMap && parent.read % 2 === 1))
        throw new Error('a break out of place');
      this.#open.pop();
    } else {
      if (parent?.isMap === true && parent.read % 2 === 0 && !isKey(token)) throw new Error('a key of another type');
      if (parent !== undefined) parent.read += 1;
      const expected = itemsWithin(token);
      if (expected > 0) this.#open.push({ isMap: Type.equals(token.type, Type.map), expected, read: 0 });
    }
    for (let last = this.#open.at(-1); last !== undefined && last.read === last.expected; last = this.#open.at(-1)) {
      this.#open.pop();
    }
  }
}

function isKey({ type }: Token): boolean {
  return Type.equals(type, Type.uint) || Type.equals(type, Type.negint) || Type.equals(type, Type.string);
}

function itemsWithin({ type, value }: Token): number {
  if (Type.equals(type, Type.tag)) return 1;
  if (Type.equals(type, Type.array)) return Number(value);
  return Type.equals(type, Type.map) ? Number(value) * 2 : 0;
}
