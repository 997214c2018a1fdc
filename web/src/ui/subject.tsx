import { t } from "../core/texts";

/** A sender chooses its length, so it gets two lines at most. */
export const Subject = ({ text }: { text?: string }) => (
  <span class="subject" title={text}>
    {text || t("common.no_subject")}
  </span>
);
