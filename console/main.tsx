// Must be the first import: Zod would otherwise compile schemas with `new Function`, which the Content Security Policy
// forbids.
import './api/disable-zod-jit.ts';
import { render } from 'preact';
import './styles/tokens.css';
import './styles/components.css';
import './styles/layout.css';
import { hasStoredSession } from './api/session.ts';
import { App } from './app/app.tsx';
import { findPage } from './app/pages.tsx';
import { interceptLinks } from './app/router.ts';

const root = document.querySelector('#app');
if (root === null) throw new Error('index.html has no #app element');
interceptLinks();
// Load the page's code while the session is being restored.
if (hasStoredSession()) findPage(location.pathname)?.Page.preload();
render(<App />, root);
