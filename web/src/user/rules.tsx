// The editor for filing rules. The server writes the Sieve script.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Condition, Rule } from "../core/api_types";
import { t, word, wordsOf } from "../core/texts";
import { ActionButton } from "../ui/action";
import { ColleagueInput } from "../ui/colleagues";
import { askToRemove, DialogForm, openDialog } from "../ui/dialog";
import { Input, Select, type Values } from "../ui/form";
import { Card, Lines } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Table } from "../ui/table";
import { folderName, useFolders } from "./folders";
import { mayEditRules, saveRuleSettings, ScriptNotice, useRuleSettings } from "./rule_settings";

const CONDITIONS_MAX = 10;
const NEW_CONDITION: Condition = { field: "from", test: "contains", value: "" };
const NEW_RULE: Rule = { name: "", match: "all", conditions: [NEW_CONDITION], action: "move", target: "" };

function ruleOf(values: Values): Rule {
  const [tests, texts] = [values.all("test"), values.all("value")];
  return {
    name: values.text("name"),
    match: (values.text("match") || "all") as Rule["match"],
    conditions: values.all("field").map((field, i) => ({ field, test: tests[i], value: texts[i] ?? "" }) as Condition),
    action: values.text("action") as Rule["action"],
    target: values.text("target"),
  };
}

/** A field for a folder's name, above the folders that there are. What is typed narrows those down. */
function FolderInput({ address, initial }: { address: string; initial: string }) {
  const [text, setText] = useState(initial);
  const names = (useFolders(address).data ?? []).map(({ name }) => name);
  const wanted = names.includes(text) ? "" : text.trim().toLowerCase();
  const offered = names
    .filter((name) => folderName(name).toLowerCase().includes(wanted))
    .sort((a, b) => folderName(a).localeCompare(folderName(b)));
  return (
    <>
      <Input
        name="target"
        label={t("common.folder")}
        hint={t("rules.folder_hint")}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
        required
      />
      {offered.length > 0 && (
        <div class="rule-folders">
          {offered.map((name) => (
            <button key={name} type="button" aria-pressed={name === text} onClick={() => setText(name)}>
              {folderName(name)}
            </button>
          ))}
        </div>
      )}
    </>
  );
}

export interface RuleEditorProps {
  address: string;
  rule: Rule;
  save: (rule: Rule, values: Values) => Promise<unknown>;
  /** More fields for a rule that moves mail. */
  moveFields?: (conditions: Pick<Condition, "field">[]) => ComponentChildren;
}

export function RuleEditor({ address, rule, save, moveFields }: RuleEditorProps) {
  // A row keeps its key, and so what was typed into it, when another one is removed.
  const [rows, setRows] = useState(rule.conditions.map((condition, key) => ({ condition, key })));
  const [action, setAction] = useState<string>(rule.action);
  const target = action === rule.action ? rule.target : "";
  const addRow = () =>
    setRows([...rows, { condition: NEW_CONDITION, key: Math.max(...rows.map((row) => row.key)) + 1 }]);
  const setField = (key: number, field: Condition["field"]) =>
    setRows(rows.map((row) => (row.key === key ? { key, condition: { ...row.condition, field } } : row)));
  return (
    <DialogForm submit={t("common.save")} run={(values) => save(ruleOf(values), values)}>
      <Input name="name" label={t("rules.name")} initial={rule.name} maxLength={100} required />
      {rows.map(({ condition, key }) => (
        <div key={key} class="side-by-side rule-condition">
          <Select
            name="field"
            label={t("rules.if")}
            options={wordsOf("field", ["from", "to", "subject", "list", "body"])}
            initial={condition.field}
            onChoice={(field) => setField(key, field as Condition["field"])}
          />
          <Select
            name="test"
            label={t("rules.test")}
            options={wordsOf("test", ["contains", "lacks", "is"])}
            initial={condition.test}
          />
          <Input name="value" label={t("rules.value")} initial={condition.value} required />
          {rows.length > 1 && (
            <button type="button" onClick={() => setRows(rows.filter((row) => row.key !== key))}>
              {t("common.remove")}
            </button>
          )}
        </div>
      ))}
      {rows.length < CONDITIONS_MAX && (
        <div class="actions">
          <button type="button" onClick={addRow}>
            {t("rules.add_condition")}
          </button>
        </div>
      )}
      {rows.length > 1 && (
        <Select name="match" label={t("rules.match")} options={wordsOf("match", ["all", "any"])} initial={rule.match} />
      )}
      <Select
        name="action"
        label={t("rules.then")}
        options={wordsOf("action", ["move", "flag", "read", "forward", "discard"])}
        initial={action}
        onChoice={setAction}
      />
      {action === "forward" && <ColleagueInput name="target" label={t("away.to")} initial={target} />}
      {action === "move" && <FolderInput address={address} initial={target} />}
      {action === "move" && moveFields?.(rows.map(({ condition }) => condition))}
    </DialogForm>
  );
}

const conditionsText = (rule: Rule) =>
  rule.conditions
    .map((one) => `${word("field", one.field)} ${word("test", one.test)} “${one.value}”`)
    .join(word("joiner", rule.match));

export function RulesPage({ address, Editor = RuleEditor }: { address: string; Editor?: typeof RuleEditor }) {
  return (
    <Loaded from={useRuleSettings(address)}>
      {(settings) => {
        const { rules } = settings;
        /** Puts `others` in the place of `count` rules. */
        const replace = (index: number, count: number, ...others: Rule[]) =>
          saveRuleSettings(address, {
            rules_version: settings.rules_version,
            rules: [...rules.slice(0, index), ...others, ...rules.slice(index + count)],
          });
        const edit = (title: string, rule: Rule, index: number) =>
          openDialog(title, <Editor address={address} rule={rule} save={(changed) => replace(index, 1, changed)} />);
        return (
          <>
            <ScriptNotice address={address} settings={settings} />
            <Card
              title={t("rules.title")}
              text={t("rules.text")}
              actions={
                mayEditRules(address) && (
                  <button class="primary" onClick={() => edit(t("rules.add"), NEW_RULE, rules.length)}>
                    {t("rules.add")}
                  </button>
                )
              }
            >
              <Table
                rows={rules}
                empty={t("rules.empty")}
                columns={[
                  [
                    t("rules.rule"),
                    (rule) => <Lines first={<strong>{rule.name}</strong>} second={conditionsText(rule)} />,
                  ],
                  [
                    t("rules.then"),
                    (rule) => <Lines first={word("action", rule.action)} second={folderName(rule.target)} />,
                  ],
                ]}
                actions={(rule, index) =>
                  mayEditRules(address) && (
                    <>
                      {index > 0 && (
                        <ActionButton run={() => replace(index - 1, 2, rule, ...rules.slice(index - 1, index))}>
                          {t("rules.up")}
                        </ActionButton>
                      )}
                      <button onClick={() => edit(rule.name, rule, index)}>{t("common.edit")}</button>
                      <button
                        class="danger"
                        onClick={() => askToRemove(rule.name, t("rules.remove_text"), () => replace(index, 1))}
                      >
                        {t("common.remove")}
                      </button>
                    </>
                  )
                }
              />
            </Card>
          </>
        );
      }}
    </Loaded>
  );
}
