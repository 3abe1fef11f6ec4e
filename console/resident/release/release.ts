/** The paths of a page's scripts and style sheets, whose names hold a hash of their content. */
export type Release = readonly string[];

export const parseRelease = (html: string): Release =>
  [...new Set(html.match(/\/assets\/resident-[\w-]+\.(?:js|css)/g))].sort();
