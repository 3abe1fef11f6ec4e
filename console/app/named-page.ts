export type NavSection = 'home' | 'alerts' | 'devices' | 'earthquakes' | 'notifications' | 'settings';

/** What a link to a page needs to know of it. */
export interface NamedPage {
  readonly path: string;
  readonly section: NavSection;
  readonly name: string;
  /** Whether its section's secondary navigation lists it. */
  readonly isListed: boolean;
}
