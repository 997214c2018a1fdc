// The report on safety: what is still open, and the step that closes each item.
import { path } from "../core/api";
import type { SafetyItem } from "../core/api_types";
import { refresh, useGet } from "../core/loading";
import { t, word } from "../core/texts";
import { Copyable } from "../ui/action";
import { Card, Notice, Page } from "../ui/layout";
import { Loaded } from "../ui/states";

/** The page that shows more about the item, or on which its step can be taken. */
function placeOf({ code, subject }: SafetyItem): string | undefined {
  if (code.startsWith("dmarc_")) return path`/reports/${subject}`;
  return {
    no_dkim_key: path`/domains/${subject}`,
    no_second_factor: path`/accounts/${subject}`,
    no_current_backup: "/backups",
    no_drill: "/backups",
    no_dns_lists: "/filter",
    node_unanswered: "/cluster",
  }[code];
}

function Item({ item }: { item: SafetyItem }) {
  const place = placeOf(item);
  const title = word("safety.item", item.code);
  return (
    <li>
      <div>
        <div>
          <strong>{place ? <a href={`#${place}`}>{title}</a> : title}</strong>
        </div>
        <div class="muted small">{item.subject}</div>
      </div>
      <div>
        <div lang="en">{item.problem}</div>
        <div lang="en">{item.step}</div>
        {item.record && (
          <>
            <div class="muted small">{`${item.record.name} (${item.record.type})`}</div>
            <Copyable text={item.record.value} />
          </>
        )}
        {item.commands.map((command) => (
          <Copyable key={command} text={command} />
        ))}
      </div>
    </li>
  );
}

const Items = ({ items }: { items: SafetyItem[] }) => (
  <ul class="records">
    {items.map((item, index) => (
      <Item key={index} item={item} />
    ))}
  </ul>
);

export function SafetyPage() {
  const again = <button onClick={refresh}>{t("dns.again")}</button>;
  return (
    <Page title={t("page.safety")} text={t("safety.text")} actions={again}>
      <Loaded from={useGet("/safety")}>
        {({ open, notes }) => (
          <>
            {open.length === 0 ? (
              <Notice tone="good">{t("safety.empty")}</Notice>
            ) : (
              <Card title={t("safety.open", { count: open.length })}>
                <Items items={open} />
              </Card>
            )}
            {notes.length > 0 && (
              <Card title={t("safety.notes")} text={t("safety.notes_text")}>
                <Items items={notes} />
              </Card>
            )}
          </>
        )}
      </Loaded>
    </Page>
  );
}
