import { t } from "../core/texts";
import { Page } from "../ui/layout";
import { QuarantineList } from "../user/quarantine_list";

export const QuarantinePage = () => (
  <Page title={t("page.quarantine")} text={t("quarantine.text")}>
    <QuarantineList />
  </Page>
);
