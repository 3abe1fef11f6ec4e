import { writeFileSync } from 'node:fs';
import { CONTENTS_PAGE, loadManualSections } from '../../console/build/manual-contents.ts';
import { renderContentsPage } from './contents-page.ts';

/** Regenerates docs/README.md; a test fails if it is out of date. */
writeFileSync(CONTENTS_PAGE, renderContentsPage(loadManualSections('.')));
