// The frame of a guided step: its choices, then a preview, then the report.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { path } from "../core/api";
import type { Offboarded, Secured, StepAction } from "../core/api_types";
import { formatNumber } from "../core/format";
import { refresh } from "../core/loading";
import { hasRole } from "../core/session";
import { t, word } from "../core/texts";
import { Form, type Values } from "../ui/form";
import { Card, Notice } from "../ui/layout";
import { Failure } from "../ui/states";
import { Warnings } from "../ui/warnings";
import { rightsText } from "../user/folders";

type StepReport = Offboarded | Secured;

const isRemoval = ({ action, error }: StepAction) => action === "remove" && error === undefined;

function itemText(action: string, item: string): string {
  if (action === "role") return word("role", item);
  // A grant ends with the letters of RFC 4314: "USER (FOLDER: lrs)".
  return action === "rights_given" ? item.replace(/[a-z]+(?=\)$)/, rightsText) : item;
}

function Action({ of: { action, items, count, error }, isDone }: { of: StepAction; isDone: boolean }) {
  const names = items.map((item) => itemText(action, item));
  const state = error === undefined ? (isDone ? "done" : "planned") : "failed";
  return (
    <li class={state}>
      <div>
        {word("step.action", action)}
        {count !== undefined && ` (${formatNumber(count)})`}
      </div>
      {(action === "queue" || action === "scheduled") && isDone && hasRole("admin") ? (
        <a class="small" href={path`#/queue/${items[0] ?? ""}`}>
          {t("step.see_queue")}
        </a>
      ) : (
        names.length > 0 && (
          <div class="muted small">
            {action === "remove" ? t("step.with_aliases", { names: names.join(", ") }) : names.join(", ")}
          </div>
        )
      )}
      {error !== undefined && (
        <div class="small" lang="en">
          {t("step.action_failed")} {error}
        </div>
      )}
    </li>
  );
}

const Actions = ({ report }: { report: StepReport }) => (
  <ol class="step-actions">
    {report.actions.map((action) => (
      <Action key={action.action} of={action} isDone={!report.dry_run} />
    ))}
  </ol>
);

interface Props<Report> {
  name: "offboard" | "secure";
  address: string;
  run: (values: Values, isDryRun: boolean) => Promise<Report>;
  /** Shown while it runs. */
  progress?: ComponentChildren;
  /** Shown above the actions of the report. */
  outcome?: (report: Report) => ComponentChildren;
  children: ComponentChildren;
}

export function GuidedStep<Report extends StepReport>(props: Props<Report>) {
  const { name, address, run, progress, outcome, children } = props;
  const [shown, setShown] = useState<{ values: Values; report: Report }>();
  const [state, setState] = useState<{ isBusy?: boolean; error?: unknown }>({});
  const preview = async (values: Values) => {
    setState({});
    setShown({ values, report: await run(values, true) });
  };
  const carryOut = async (values: Values) => {
    setState({ isBusy: true });
    try {
      const report = await run(values, false);
      setShown({ values, report });
      setState({});
      // The page of a removed account would turn into an error, and hide the report.
      if (!report.actions.some(isRemoval)) refresh();
    } catch (error) {
      setState({ error });
    }
  };
  const button = (values: Values, text: string) => (
    <button class="primary danger" aria-disabled={state.isBusy} onClick={() => state.isBusy || void carryOut(values)}>
      {text}
    </button>
  );
  return (
    <Card title={word("step", name)} text={word("step", `${name}_text`)}>
      <div hidden={shown !== undefined}>
        <Form submit={t("step.preview")} run={preview}>
          {children}
        </Form>
      </div>
      {shown?.report.dry_run && (
        <div class="form">
          <h3 class="step-title">{t("step.will_do")}</h3>
          <Actions report={shown.report} />
          <Warnings list={shown.report.warnings} />
          {state.isBusy && progress}
          {state.error !== undefined && <Failure error={state.error} />}
          <div class="actions">
            {button(shown.values, word("step", `${name}_now`))}
            <button onClick={() => state.isBusy || setShown(undefined)}>{t("step.back")}</button>
          </div>
        </div>
      )}
      {shown && !shown.report.dry_run && (
        <div class="form" role="status">
          {shown.report.failed ? (
            <Notice tone="bad">{t("step.failed")}</Notice>
          ) : (
            <h3 class="step-title">{t("step.done")}</h3>
          )}
          {outcome?.(shown.report)}
          <Actions report={shown.report} />
          {state.error !== undefined && <Failure error={state.error} />}
          <div class="actions">
            {shown.report.failed && button(shown.values, t("common.retry"))}
            <a class="button" href={shown.report.actions.some(isRemoval) ? "#/accounts" : path`#/accounts/${address}`}>
              {t("common.close")}
            </a>
          </div>
        </div>
      )}
    </Card>
  );
}
