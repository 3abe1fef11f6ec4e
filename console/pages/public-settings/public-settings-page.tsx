import { publicPageSettingsApi } from '../../../contracts/api/endpoints/public-page-settings.ts';
import type { PageSettingsChange, PageSettingsInForce } from '../../../contracts/residents/settings.ts';
import { callApi } from '../../api/api.ts';
import { useApi } from '../../api/use-api.ts';
import { AsyncContent } from '../../components/async-content.tsx';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { ConfirmButton } from '../../components/dialog.tsx';
import { PageLayout, Panel } from '../../components/layout.tsx';
import { isLoopback } from '../../format/public-address.ts';
import { POSTER_TEXTS, publicSettingsTexts } from '../../i18n/public-settings.ts';
import { texts } from '../../i18n/texts.ts';
import { PosterPanel } from './poster-panel.tsx';
import { SubscribersPanel } from './subscribers-panel.tsx';
import { TownForm } from './town-form.tsx';
import './public-settings.css';

export function PublicSettingsPage() {
  const t = publicSettingsTexts.value;
  const resource = useApi(publicPageSettingsApi.get);
  const change = async (body: PageSettingsChange): Promise<void> => {
    await callApi(publicPageSettingsApi.change, { body });
    resource.reload();
  };
  return (
    <PageLayout class="public-settings" title={texts.value.frame.publicPage}>
      <AsyncContent from={resource}>
        {(settings) => {
          const url = new URL(settings.url ?? '/public', location.origin);
          const { title } = POSTER_TEXTS[settings.language];
          return (
            <>
              <SwitchPanel settings={settings} url={url} onSwitch={(enabled) => change({ enabled })} />
              <div class="columns">
                <div class="panel-stack">
                  <TownForm saved={settings} onSave={change} />
                  <SubscribersPanel />
                </div>
                <div class="panel-stack">
                  <PosterPanel town={settings} url={url.href} />
                  <Panel title={t.embed}>
                    <div class="body panel-stack">
                      <p class="soft">{t.embedHint}</p>
                      <CopyableCode
                        text={`<iframe src="${url.origin}/embed" width="320" height="40" title="${title}"></iframe>`}
                      />
                    </div>
                  </Panel>
                </div>
              </div>
            </>
          );
        }}
      </AsyncContent>
    </PageLayout>
  );
}

interface SwitchPanelProps {
  readonly settings: PageSettingsInForce;
  readonly url: URL;
  readonly onSwitch: (enabled: boolean) => Promise<void>;
}

function SwitchPanel({ settings: { mode, enabled, forced }, url, onSwitch }: SwitchPanelProps) {
  const t = publicSettingsTexts.value;
  const label = enabled ? t.switchOff : t.switchOn;
  const warning = isLoopback(url.hostname) ? t.localOnly : url.protocol === 'https:' ? undefined : t.notHttps;
  return (
    <Panel title={t.modes[mode]}>
      <div class="body panel-stack">
        <p>{t.modeHints[mode]}</p>
        {forced && <p>{t.forced}</p>}
        <CopyableCode text={url.href} />
        {warning !== undefined && <p class="caution">{warning}</p>}
        <div class="toolbar">
          {!forced && (
            <ConfirmButton
              class={enabled ? 'btn' : 'btn main'}
              label={label}
              title={enabled ? t.switchOffTitle : t.switchOnTitle}
              hint={enabled ? t.switchOffHint : t.modeHints.on}
              submitLabel={label}
              onSubmit={() => onSwitch(!enabled)}
            />
          )}
          {mode !== 'off' && (
            <a class="btn" href={url.href} target="_blank" rel="noreferrer">
              {t.open}
            </a>
          )}
        </div>
      </div>
    </Panel>
  );
}
