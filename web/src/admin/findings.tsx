// The site's findings: what needs attention, where, since when, and what to do.
import type { SiteFinding } from "../core/api_types";
import { formatTime } from "../core/format";
import { t, word } from "../core/texts";
import { Badge, Card, Lines, type Tone } from "../ui/layout";

const SEVERITY_TONES: Record<SiteFinding["severity"], Tone> = { critical: "bad", warning: "warning", note: "plain" };

/** The server's sentences are English, and have their commands and keys between backticks. */
const Sentence = ({ text }: { text: string }) => (
  <span lang="en">{text.split("`").map((part, index) => (index % 2 ? <code key={index}>{part}</code> : part))}</span>
);

function Finding({ finding }: { finding: SiteFinding }) {
  return (
    <li>
      <div>
        <Badge tone={SEVERITY_TONES[finding.severity]} text={word("findings.severity", finding.severity)} />
        <Lines first={<code>{finding.code}</code>} second={finding.subject} />
        <div class="muted small">{t("findings.since", { time: formatTime(finding.since) })}</div>
      </div>
      <div>
        <strong>
          <Sentence text={finding.meaning} />
        </strong>
        {finding.details.map(({ text, nodes }) => (
          <Lines
            key={text}
            first={<Sentence text={text} />}
            second={nodes.map((number) => t("cluster.node_name", { number })).join(", ")}
          />
        ))}
        <div>
          <strong>{t("findings.remedy")}</strong> <Sentence text={finding.remedy} />
        </div>
      </div>
    </li>
  );
}

export function FindingsCard({ findings }: { findings: SiteFinding[] }) {
  if (findings.length === 0) return null;
  return (
    <Card title={t("findings.title")}>
      <ul class="records">
        {findings.map((finding) => (
          <Finding key={`${finding.code} ${finding.subject}`} finding={finding} />
        ))}
      </ul>
    </Card>
  );
}
