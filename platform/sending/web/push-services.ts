/** The browser makers' push services, by host name. */
const KNOWN_SERVICES = Object.entries({
  Google: /^(fcm\.googleapis|jmt17\.google)\.com$/,
  Mozilla: /^updates\.push\.services\.mozilla\.com$/,
  Apple: /\.push\.apple\.com$/,
  Microsoft: /\.notify\.windows\.com$/,
});

/** @param otherOrigins the origins that the operator has added */
export function isKnownPushService(endpoint: string, otherOrigins: readonly string[]): boolean {
  const { origin, protocol, host, username, password } = new URL(endpoint);
  if (username !== '' || password !== '') return false;
  return (
    otherOrigins.includes(origin) || (protocol === 'https:' && KNOWN_SERVICES.some(([, hosts]) => hosts.test(host)))
  );
}

/** The name of a push service, which may have many hosts. */
export function pushServiceOf({ origin, hostname }: URL): string {
  return KNOWN_SERVICES.find(([, hosts]) => hosts.test(hostname))?.[0] ?? origin;
}
