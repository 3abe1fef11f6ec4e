import { readTextFile } from '../../../platform/files/read-text-file.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { commandEnvironment } from '../../terminal.ts';

export interface ApiKeyOptions {
  readonly apiKey?: string;
  readonly apiKeyFile?: string;
}

/**
 * Printable ASCII without spaces, so it is safe in a header. Error messages never echo the value, which may be a
 * secret.
 */
const HEADER_TOKEN = /^[\x21-\x7e]+$/;

export function readApiKey({ apiKey, apiKeyFile }: ApiKeyOptions): string {
  if (apiKey !== undefined && apiKeyFile !== undefined) {
    throw new UsageFailure('--api-key and --api-key-file cannot be used together');
  }
  if (apiKeyFile !== undefined) {
    const text = readTextFile(apiKeyFile).trim();
    if (!HEADER_TOKEN.test(text)) throw new CommandFailure(`${apiKeyFile} must contain only an API key`);
    return text;
  }
  const text = (apiKey ?? commandEnvironment()['API_KEY'] ?? '').trim();
  if (text === '') {
    throw new UsageFailure('--api-key-file or --api-key is missing: give one, or set the environment variable API_KEY');
  }
  if (HEADER_TOKEN.test(text)) return text;
  const source = apiKey === undefined ? 'the environment variable API_KEY' : '--api-key';
  throw new UsageFailure(
    `${source} is not a valid API key: ${describeForm(text)}, and an API key is one word, tt_..._...`,
  );
}

function describeForm(text: string): string {
  if (/[\r\n]/.test(text)) return 'it contains a line break';
  return /\s/.test(text) ? 'it contains a space' : 'it contains non-ASCII or control characters';
}
