import type { ComponentChildren } from "preact";
import { t } from "../core/texts";

export type Configured = [label: string, key: string, value: ComponentChildren];

/** Values of the configuration file, each with its key. The console shows them, and never edits them. */
export function ConfiguredValues({ rows }: { rows: Configured[] }) {
  return (
    <dl class="facts configured">
      {rows.map(([label, key, value]) => (
        <div key={key}>
          <dt>
            {label}
            <code class="muted small">{key}</code>
          </dt>
          <dd>{value === undefined || value === "" ? <span class="muted">{t("common.not_set")}</span> : value}</dd>
        </div>
      ))}
    </dl>
  );
}
