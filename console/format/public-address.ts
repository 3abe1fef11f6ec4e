/** In `localStorage`: the address of the public page when its poster was last printed. */
export const PRINTED_POSTER_KEY = 'telltale-printed-poster';

/** Whether this is HTTPS under a DNS name that is not reserved for private networks. */
export const isPublicAddress = (url: string | null | undefined): boolean =>
  /^https:\/\/[^/]+\.(?!(localhost|local|lan|home|arpa|internal|\d+)[:/])[\w-]+[:/]/.test(url ?? '');

export const isLoopback = (hostname: string): boolean => /^(localhost|127\.[\d.]+|\[::1\])$/.test(hostname);
