import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { hasGlobalRole } from '../../api/permissions.ts';
import { currentUser } from '../../api/session.ts';
import { useSharedOrigin } from '../../api/use-shared-origin.ts';
import { Checkbox, Form, TextField } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { Panel } from '../../components/layout.tsx';
import { isLoopback } from '../../format/public-address.ts';
import { networkTexts } from '../../i18n/network-access.ts';
import { addPhoneTexts } from '../../i18n/notifications/add-phone.ts';
import { texts } from '../../i18n/texts.ts';
import { AllowAddress } from './allow-address.tsx';
import { ChannelFields } from './channel-fields.tsx';
import { channelLookOf } from './channel-look.ts';
import { NtfySetup } from './ntfy-setup.tsx';
import {
  addsOwnPhone,
  OWN_PHONE_APPS,
  PHONE_APPS,
  usePhoneSetup,
  type PhoneApp,
  type PhoneSetupContext,
} from './use-phone-setup.ts';
import './add-phone.css';

interface AddPhoneProps extends PhoneSetupContext {
  /** Opens the form for every kind of channel. */
  readonly addOther: () => void;
}

export function AddPhone({ addOther, ...context }: AddPhoneProps) {
  const t = addPhoneTexts.value;
  const [chosen, choose] = useState<PhoneApp>();
  const renderApp = (app: PhoneApp) => {
    const { name, icon } = channelLookOf(app);
    return (
      <button
        key={app.id}
        class="btn"
        aria-pressed={app === chosen}
        onClick={() => choose(app === chosen ? undefined : app)}
      >
        <Icon name={icon} /> {name}
      </button>
    );
  };
  return (
    <Panel
      title={addsOwnPhone() ? t.ownTitle : t.title}
      aside={
        !addsOwnPhone() && (
          <button class="link" onClick={addOther}>
            {t.other}
          </button>
        )
      }
    >
      <div class={chosen ? 'add-phone is-open' : 'add-phone'}>
        <Step number={1} title={t.chooseApp}>
          <div class="apps">{(addsOwnPhone() ? OWN_PHONE_APPS : PHONE_APPS).map(renderApp)}</div>
          {(chosen === undefined || chosen.id === 'ntfy') && <p class="small soft">{t.ntfy.about}</p>}
        </Step>
        {chosen && <AppSteps key={chosen.id} app={chosen} context={context} close={() => choose(undefined)} />}
      </div>
    </Panel>
  );
}

interface StepsProps {
  readonly app: PhoneApp;
  readonly context: PhoneSetupContext;
  readonly close: () => void;
}

function AppSteps({ app, context, close }: StepsProps) {
  const t = addPhoneTexts.value;
  const { submit, testAgain, isBusy, isSaved, outcome, error, fieldErrors, extras, unavailable } = usePhoneSetup(
    app,
    context,
  );
  const isOnlyLocal = isLoopback(new URL(useSharedOrigin()).hostname);
  const [defaultName] = useState(() => {
    const general = app.id === 'ntfy' ? t.myPhone : channelLookOf(app).name;
    const name = addsOwnPhone() ? t.phoneOf(currentUser.value?.name ?? '') : general;
    const count = context.channels.filter((channel) => channel.name.startsWith(name)).length;
    return count === 0 ? name : `${name} ${count + 1}`;
  });
  return (
    <Form onSubmit={submit}>
      <Step number={2} title={t.connect[app.id]}>
        {app.id === 'ntfy' ? (
          <NtfySetup error={fieldErrors.get('url')} />
        ) : (
          <>
            <p class="small soft">{t.about[app.id]}</p>
            <ChannelFields kind={app.kind} settings={undefined} only={app.fields} errors={fieldErrors} />
          </>
        )}
      </Step>
      <Step number={3} title={t.save}>
        <TextField
          label={texts.value.channels.nameLabel}
          name="name"
          required
          maxLength={100}
          autocomplete="off"
          defaultValue={defaultName}
          error={fieldErrors.get('name')}
        />
        {addsOwnPhone() ? (
          <p class="small soft">{t.followsAccount}</p>
        ) : (
          <Checkbox
            label={hasGlobalRole('admin') ? t.useForAll : t.useForAlerts}
            name="use_for_all"
            defaultChecked
            disabled={isSaved}
          />
        )}
        {extras.includes('dead_man_switch') && !unavailable.dead_man_switch && (
          <p class="small soft">{t.ntfy.warnsIfStopped}</p>
        )}
        <button class={outcome?.isSent ? 'btn' : 'btn main'} disabled={isBusy}>
          {isSaved ? t.testAgain : t.addAndTest}
        </button>
        <p role="status" class={error === undefined && outcome?.isSent !== false ? undefined : 'field-error'}>
          {isBusy ? texts.value.channels.sendingTest : (error ?? outcome?.text)}
        </p>
        {!isBusy && <AllowAddress failure={outcome?.reason} onAllowed={testAgain} />}
        {unavailable.replies && (
          <Unavailable what={app.id === 'ntfy' ? t.ntfy.localOnly : t.noButton} why={unavailable.replies} />
        )}
        {unavailable.dead_man_switch && <Unavailable what={t.ntfy.noWarning} why={unavailable.dead_man_switch} />}
        {isSaved && (
          <>
            {app.id === 'ntfy' && <p class="small soft">{`${t.ntfy.testLocked} ${t.ntfy.shownOnce}`}</p>}
            {hasGlobalRole('admin') && isOnlyLocal && (
              <p class="small soft">
                {networkTexts.value.lan.fromPhone} <a href="/settings/setup">{networkTexts.value.lan.title}</a>
              </p>
            )}
            <button type="button" class={outcome?.isSent ? 'btn main' : 'btn'} onClick={close}>
              {texts.value.channels.done}
            </button>
          </>
        )}
      </Step>
    </Form>
  );
}

const Unavailable = ({ what, why }: Readonly<Record<'what' | 'why', string>>) => (
  <p role="status">
    {what} <span class="small soft">{addPhoneTexts.value.reason(why)}</span>
  </p>
);

function Step({
  number,
  title,
  children,
}: {
  readonly number: number;
  readonly title: string;
  readonly children: ComponentChildren;
}) {
  return (
    <div class="phone-step">
      <h3>
        <span aria-hidden="true">{number}</span> {title}
      </h3>
      {children}
    </div>
  );
}
