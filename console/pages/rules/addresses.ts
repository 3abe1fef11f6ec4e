/** Limits and templates have no path of their own, because any path under `/rules` could be a rule's id. */
export const LIMIT_PARAM = 'limit';
/** Its value is the id of a site, or empty for all devices. */
export const OFFLINE_PARAM = 'offline';
export const TEMPLATE_HASH = '#new=';

export const limitPath = (rule: string): string => `/rules?${LIMIT_PARAM}=${encodeURIComponent(rule)}`;
export const offlineSwitchPath = (site = ''): string => `/rules?${OFFLINE_PARAM}=${encodeURIComponent(site)}`;
export const templatePath = (id: string): string => `/rules${TEMPLATE_HASH}${id}`;
