/** Paths that vulnerability scanners request. Only the pattern's name is stored, never the request text. */
const SCANNED_PATHS: readonly (readonly [name: string, path: RegExp])[] = [
  ['/.env', /(^|\/)\.env/],
  ['/.git', /(^|\/)\.(git|svn|hg|bzr)(\/|$)/],
  ['/.ssh', /(^|\/)\.(ssh|aws|docker|kube)(\/|$)/],
  ['/wp-login.php', /\/(wp-|wordpress|xmlrpc\.php)/],
  ['/phpmyadmin', /\/(phpmyadmin|pma|myadmin|adminer)/],
  ['/admin', /^\/(admin|administrator|manager|console|cpanel|webadmin)(\/|$)/],
  ['/cgi-bin', /\/(cgi-bin|boaform|hnap1|goform|shell)(\/|$)/],
  ['/actuator', /\/(actuator|server-status|server-info|jolokia|metrics|debug\/pprof)(\/|$)/],
  ['/backup', /\.(bak|old|sql|tar|tgz|zip|gz|rar|swp)$/],
  ['*.php', /\.(php\d?|aspx?|jsp|cgi|pl)$/],
];

const INJECTIONS: readonly (readonly [name: string, text: RegExp])[] = [
  [
    'sql',
    /\bunion\b[\s\S]{1,40}\bselect\b|['"]\s*(or|and)\s+['"\d(]|;\s*(drop|delete|insert|update)\s|\b(pg_sleep|information_schema)\b/,
  ],
  ['script', /<script|javascript:|\bon(error|load)\s*=|\$\{jndi:/],
  ['traversal', /\.\.[/\\]|\/etc\/passwd|\\windows\\/],
];

export const ATTACK_PATTERN_NAMES: readonly string[] = [...SCANNED_PATHS, ...INJECTIONS].map(([name]) => name);

const MAX_DECODED_LENGTH = 4096;

/**
 * Returns the name of the scan or injection pattern that a URL matches, or undefined.
 * @param url raw path and query string
 * @param isKnownRoute whether the path is one of this server's routes
 */
export function matchAttackPattern(url: string, isKnownRoute: boolean): string | undefined {
  const text = decode(url.slice(0, MAX_DECODED_LENGTH)).toLowerCase();
  const injection = INJECTIONS.find(([, pattern]) => pattern.test(text));
  if (injection !== undefined || isKnownRoute) return injection?.[0];
  const [path = ''] = text.split('?');
  return SCANNED_PATHS.find(([, pattern]) => pattern.test(path))?.[0];
}

/** Decodes twice to catch double encoding. Undecodable text is returned unchanged. */
function decode(text: string): string {
  let decoded = text.replaceAll('+', ' ');
  for (let times = 0; times < 2; times += 1) {
    try {
      decoded = decodeURIComponent(decoded);
    } catch {
      return decoded;
    }
  }
  return decoded;
}
