import { readTextFile } from '../../../platform/files/read-text-file.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { commandEnvironment } from '../../terminal.ts';

export interface ApiKeyOptions {
  readonly apiKey?: string;
  readonly apiKeyFile?: string;
}

/** What a header can hold. No message shows the key, or what may be another secret in its place. */
const ONE_WORD = /^[\x21-\x7e]+$/;

export function readApiKey({ apiKey, apiKeyFile }: ApiKeyOptions): string {
  if (apiKey !== undefined && apiKeyFile !== undefined) {
    throw new UsageFailure('--api-key and --api-key-file are both given; keep one');
  }
  if (apiKeyFile !== undefined) {
    const text = readTextFile(apiKeyFile).trim();
    if (!ONE_WORD.test(text)) throw new CommandFailure(`${apiKeyFile} is no file with an API key alone`);
    return text;
  }
  const text = (apiKey ?? commandEnvironment()['API_KEY'] ?? '').trim();
  if (text === '') {
    throw new UsageFailure('--api-key-file or --api-key is missing: give one, or set the environment variable API_KEY');
  }
  if (ONE_WORD.test(text)) return text;
  const where = apiKey === undefined ? 'the environment variable API_KEY' : '--api-key';
  throw new UsageFailure(`${where} is no API key: ${describeForm(text)}, and an API key is one word, tt_..._...`);
}

function describeForm(text: string): string {
  if (/[\r\n]/.test(text)) return 'it has a line break in it';
  return /\s/.test(text) ? 'it has a space in it' : 'it has characters that are not on an English keyboard';
}
