/** FDSN services that have shut down, by host, and the address of their successor. */
const SUCCESSORS = new Map([['ws.resif.fr', 'https://seisdata.epos-france.fr']]);

/** Stored choices and start scripts outlive a data centre's address. */
export function currentServiceUrl(url: string): string {
  return SUCCESSORS.get(URL.parse(url)?.host ?? '') ?? url;
}
