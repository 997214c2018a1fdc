// The page of settings: #/settings/SECTION. Those that hold for all mail clients are the console's pages.
import "../../styles/tables.css";
import "../settings/settings.css";
import type { ComponentType } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { route } from "../../core/route";
import { myAddress } from "../../core/session";
import { useStore } from "../../core/store";
import { t, type TextKey } from "../../core/texts";
import { RecentWarnings } from "../../ui/warnings";
import { AppearanceSection, HabitsSection } from "../settings/choice_sections";
import { DeviceSection } from "../settings/device_section";
import { syncSettings } from "../settings/sync";
import { MailIcon, type MailIconName } from "../ui/icons";
import { lazy } from "../ui/lazy";
import { WritingSettings } from "../write/settings";

type View = ComponentType<{ address: string }>;

const Reply = lazy(async () => (await import("../../user/away")).ReplyPage);
const Forwarding = lazy(async () => (await import("../../user/away")).ForwardingPage);
const Rules = lazy(async () => (await import("../read/rule")).MailRulesPage);
const Senders = lazy(async () => (await import("../../user/senders")).SendersPage);
const Folders = lazy(async () => (await import("../../user/folders")).FoldersPage);
const Clients = lazy(async () => (await import("../../user/clients")).ClientsPage);
const Security = lazy(async () => (await import("../../user/security")).SecurityPage);
const Files = lazy(async () => (await import("../settings/files_section")).FilesSection);

type Section = [name: string, icon: MailIconName, title: TextKey, text: TextKey, view: View];

const SECTIONS: [Section, ...Section[]] = [
  ["signature", "edit", "write.signature", "settings.signature_text", WritingSettings],
  ["away", "calendar", "page.away", "settings.away_text", Reply],
  ["appearance", "image", "settings.appearance", "settings.follows", AppearanceSection],
  ["habits", "opened", "settings.habits", "settings.follows", HabitsSection],
  ["device", "bell", "settings.device", "settings.device_text", DeviceSection],
  ["rules", "filter", "page.rules", "intro.rules", Rules],
  ["forwarding", "forward", "away.forwarding", "settings.forwarding_text", Forwarding],
  ["senders", "block", "page.senders", "intro.senders", Senders],
  ["folders", "folder", "page.folders", "intro.folders", Folders],
  ["files", "import", "settings.files", "settings.files_text", Files],
  ["clients", "device", "page.clients", "intro.clients", Clients],
  ["security", "lock", "page.security", "intro.security", Security],
];

export function Settings() {
  const [, wanted] = useStore(route);
  const chosen = SECTIONS.find(([name]) => name === wanted);
  const [current, , title, text, Content] = chosen ?? SECTIONS[0];
  const heading = useRef<HTMLHeadingElement>(null);
  // Another browser may have changed a choice, which no push tells.
  useEffect(() => void syncSettings(), []);
  // As after loading a page: a screen reader begins at the heading, and Tab leads into the new content.
  useEffect(() => {
    heading.current?.closest(".mail-page")?.scrollTo(0, 0);
    if (chosen) heading.current?.focus({ preventScroll: true });
  }, [chosen]);
  return (
    <div class={`settings ${chosen ? "chosen" : ""}`}>
      <nav aria-labelledby="settings-title">
        <h1 id="settings-title">{t("mail.settings")}</h1>
        {SECTIONS.map(([name, icon, its]) => (
          <a key={name} href={`#/settings/${name}`} aria-current={name === current ? "page" : undefined}>
            <MailIcon name={icon} />
            {t(its)}
          </a>
        ))}
      </nav>
      <div key={current}>
        <a class="settings-back" href="#/settings">
          <MailIcon name="back" />
          {t("settings.all")}
        </a>
        <header>
          <h1 ref={heading} tabIndex={-1}>
            {t(title)}
          </h1>
          <p class="muted">{t(text)}</p>
        </header>
        <RecentWarnings />
        <Content address={myAddress()} />
      </div>
    </div>
  );
}
