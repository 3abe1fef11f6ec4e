import { existsSync } from 'node:fs';

/** Returns a warning if the working directory has a `.env` file, which Telltale does not read. */
export function explainIgnoredDotenv(): string | undefined {
  if (!existsSync('.env')) return undefined;
  return 'the .env file here is read only by Docker Compose: settings are environment variables, which npm start also reads from .telltale/settings.env';
}
