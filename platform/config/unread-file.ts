import { existsSync } from 'node:fs';

/** For who has a file `.env` in this folder and wonders why nothing of it holds; undefined for who has none. */
export function explainUnreadFile(): string | undefined {
  if (!existsSync('.env')) return undefined;
  return 'the file .env here is read by Docker Compose alone: settings are environment variables, which npm start also reads from .telltale/settings.env';
}
