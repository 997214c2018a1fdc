// The model that the site's training adds to the filter, its error rates, its rollback and the earned threshold.
import { api } from "../core/api";
import type { FilterModel, ModelComparison, ModelErrors, SiteModel, StrangerThreshold } from "../core/api_types";
import { formatNumber, formatShare, formatTime } from "../core/format";
import { useGet } from "../core/loading";
import { t, word } from "../core/texts";
import { ActionButton } from "../ui/action";
import { ask } from "../ui/dialog";
import { Card, Facts, Notice } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Table } from "../ui/table";

const labelCounts = ({ spam, good }: { spam: number; good: number }) =>
  t("model.labels", { spam: formatNumber(spam), good: formatNumber(good) });

const nameOf = (model?: SiteModel) =>
  model
    ? t("model.name", { number: model.number, time: formatTime(model.trained_at), labels: labelCounts(model) })
    : t("model.built_in");

const errorRate = (errors: number, of: number) =>
  of > 0 ? t("model.rate", { share: formatShare(errors / of), errors, of }) : "–";

function ErrorRates({ comparison, tookOver }: { comparison: ModelComparison; tookOver: boolean }) {
  const rows: [string, ModelErrors][] = [
    [t("model.untrained"), comparison.built_in],
    [t(tookOver ? "model.replaced" : "model.in_use"), comparison.in_use],
    [t(tookOver ? "model.new_in_use" : "model.new"), comparison.candidate],
  ];
  return (
    <>
      <Table
        rows={rows}
        empty=""
        columns={[
          [t("model.model"), ([name]) => name],
          [t("model.good_in_junk"), ([, errors]) => errorRate(errors.good_in_junk, comparison.good), "number"],
          [t("model.spam_missed"), ([, errors]) => errorRate(errors.spam_missed, comparison.spam), "number"],
          [t("model.reference"), ([, errors]) => errorRate(errors.reference_in_junk, comparison.reference), "number"],
        ]}
      />
      <p class="muted small">
        {t("model.rates_text", { time: formatTime(comparison.time) })}{" "}
        {comparison.doubtful > 0 && t("model.doubtful", { count: comparison.doubtful })}
      </p>
    </>
  );
}

function ThresholdForStrangers({ threshold }: { threshold: StrangerThreshold }) {
  return (
    <>
      <p>
        {t("model.strangers", { points: formatNumber(threshold.points) })} {word("model.source", threshold.source)}
      </p>
      {threshold.source !== "configured" && threshold.good > 0 && (
        <Table
          rows={threshold.evidence}
          empty=""
          columns={[
            [t("model.threshold"), (row) => formatNumber(row.points)],
            [t("model.good_in_junk"), (row) => errorRate(row.good_in_junk, threshold.good), "number"],
            [t("model.spam_gained"), (row) => formatNumber(row.spam_gained), "number"],
          ]}
        />
      )}
    </>
  );
}

function ModelActions({ model }: { model: FilterModel }) {
  const promote = async () => word("model.outcome", (await api.post("/filter/model/promote")).outcome);
  const rollBack = () =>
    ask({
      title: t("model.roll_back_title"),
      text: t("model.roll_back_text", { name: nameOf(model.previous) }),
      submit: t("model.roll_back"),
      run: () => api.post("/filter/model/rollback"),
    });
  return (
    <>
      <ActionButton run={promote}>{t(model.paused ? "model.resume" : "model.test")}</ActionButton>
      {model.in_use && <button onClick={rollBack}>{t("model.roll_back")}</button>}
    </>
  );
}

export function FilterModelCard() {
  return (
    <Loaded from={useGet("/filter/model")}>
      {(model) => (
        <Card title={t("model.title")} text={t("model.text")} actions={<ModelActions model={model} />}>
          {model.paused && <Notice tone="warning">{t("model.paused")}</Notice>}
          <Facts
            facts={[
              [t("model.in_use"), nameOf(model.in_use)],
              [t("model.learned"), labelCounts(model)],
              [t("model.latest"), word("model.outcome", model.outcome)],
            ]}
          />
          {model.comparison && <ErrorRates comparison={model.comparison} tookOver={model.outcome === "took_over"} />}
          {model.strangers && <ThresholdForStrangers threshold={model.strangers} />}
        </Card>
      )}
    </Loaded>
  );
}
