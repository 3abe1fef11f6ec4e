import { useEffect, useRef, useState } from 'preact/hooks';
import { version } from '../../package.json';
import { hasGlobalRole } from '../api/permissions.ts';
import { currentUser, signOut } from '../api/session.ts';
import { Checkbox, Field } from '../components/form.tsx';
import { Icon } from '../components/icon.tsx';
import { PlaceAttribution } from '../components/place-credit.tsx';
import { activeAlertTexts } from '../i18n/active-alerts.ts';
import { language, languages, texts } from '../i18n/texts.ts';
import { isPushSupported, enablePush, needsHomeScreenInstall } from '../live/push.ts';
import { chooseAccountLanguage } from './account-language.ts';
import { isAlertSoundOn, setAlertSound } from './alert-sound.ts';
import { findManualUrl } from './manual.ts';
import { currentUrl } from './router.ts';
import { SignOutButton } from './sign-out-button.tsx';
import { TemperatureUnitField } from './temperature-unit-field.tsx';
import { toggleTheme } from './theme.ts';
import { showToast, showErrorToast } from './toast.tsx';

/** Uses a native `<details>` element for keyboard and screen reader support. */
export function UserMenu() {
  const menu = useRef<HTMLDetailsElement>(null);
  const [isOpen, setIsOpen] = useState(false);
  const { pathname } = currentUrl.value;
  // On a phone, the open menu would cover the new page.
  useEffect(() => () => menu.current?.removeAttribute('open'), [pathname]);
  useEffect(() => {
    const closeFromOutside = ({ target }: PointerEvent): void => {
      if (target instanceof Node && !menu.current?.contains(target)) menu.current?.removeAttribute('open');
    };
    const closeOnEscape = ({ key }: KeyboardEvent): void => {
      // Escape closes only an open dialog, which would otherwise be hidden with the menu while it blocks the page.
      if (key !== 'Escape' || !menu.current?.open || menu.current.querySelector('dialog')) return;
      menu.current.open = false;
      menu.current.querySelector('summary')?.focus();
    };
    addEventListener('pointerdown', closeFromOutside);
    addEventListener('keydown', closeOnEscape);
    return () => {
      removeEventListener('pointerdown', closeFromOutside);
      removeEventListener('keydown', closeOnEscape);
    };
  }, []);
  return (
    <details ref={menu} class="user-menu" onToggle={(event) => setIsOpen(event.currentTarget.open)}>
      <summary>
        <Icon name="user" />
        <span>{currentUser.value?.handle}</span>
      </summary>
      <div class="menu">
        <Preferences isOpen={isOpen} />
      </div>
    </details>
  );
}

async function subscribeToPush(): Promise<void> {
  const t = texts.value.push;
  try {
    showToast(t[await enablePush(currentUser.value?.handle ?? '')]);
  } catch (error) {
    showErrorToast(error);
  }
}

function Preferences({ isOpen }: { readonly isOpen: boolean }) {
  const t = texts.value.frame;
  return (
    <>
      <b>{currentUser.value?.name}</b>
      {isPushSupported() && (
        <button class="btn" onClick={() => void subscribeToPush()}>
          {texts.value.push.enable}
        </button>
      )}
      {needsHomeScreenInstall() && <p class="small soft">{texts.value.push.homeScreen}</p>}
      <Checkbox label={activeAlertTexts.value.sound} checked={isAlertSoundOn.value} onToggle={setAlertSound} />
      {isAlertSoundOn.value && <p class="small soft">{activeAlertTexts.value.soundHint}</p>}
      <a href="/settings/profile">{texts.value.profile.title}</a>
      <a href={findManualUrl(currentUrl.value.pathname)}>{t.manual}</a>
      <button class="btn menu-theme" onClick={toggleTheme}>
        <Icon name="theme" />
        {t.theme}
      </button>
      <Field label={t.language}>
        <select
          class="select"
          value={language.value}
          onChange={(event) => void chooseAccountLanguage(event.currentTarget.value).catch(showErrorToast)}
        >
          {languages.map(({ id, name }) => (
            <option key={id} value={id} lang={id}>
              {name}
            </option>
          ))}
        </select>
      </Field>
      {isOpen && hasGlobalRole('admin') && <TemperatureUnitField />}
      <SignOutButton label={t.signOut} signOut={signOut} />
      <p class="small soft">{t.version(version)}</p>
      <PlaceAttribution />
    </>
  );
}
