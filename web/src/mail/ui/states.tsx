// What a column shows while it loads, when that has failed, and when it has nothing.
import { t } from "../../core/texts";
import { MailIcon, type MailIconName } from "./icons";
import { FailureText } from "./toasts";

export const Blank = ({ icon, text, hint }: { icon: MailIconName; text: string; hint?: string }) => (
  <div class="mail-blank">
    <MailIcon name={icon} />
    <p>{text}</p>
    {hint && <p class="small">{hint}</p>}
  </div>
);

export const Waiting = () => (
  <p class="mail-blank loading" role="status">
    {t("common.loading")}
  </p>
);

export const Problem = ({ text, error, retry }: { text: string; error?: unknown; retry: () => void }) => (
  <div class="notice bad mail-problem" role="alert">
    <p>
      {text} <FailureText error={error} />
    </p>
    <button onClick={retry}>{t("common.retry")}</button>
  </div>
);
