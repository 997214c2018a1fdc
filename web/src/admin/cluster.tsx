import { api } from "../core/api";
import type { Cluster, ClusterNode } from "../core/api_types";
import { formatBytes, formatDuration, formatNumber, formatShare } from "../core/format";
import { useGet, useRefreshEvery } from "../core/loading";
import { t, word } from "../core/texts";
import { ActionButton, Copyable } from "../ui/action";
import { ask, askToRemove, showDialog } from "../ui/dialog";
import { Input } from "../ui/form";
import { Badge, Card, Figures, Lines, Page } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Table } from "../ui/table";
import { HEALTH_TONES } from "./overview";

const nameOf = (node: ClusterNode) => t("cluster.node_name", { number: node.node });

async function addNode(): Promise<void> {
  const { token, addresses } = await api.post("/cluster/token");
  showDialog(
    t("cluster.add"),
    <>
      <p>{t("cluster.add_text")}</p>
      <Copyable text={`posthorn cluster join ${addresses[0]} --token ${token}`} />
    </>,
  );
}

function NodeActions({ node }: { node: ClusterNode }) {
  const which = { node: node.node };
  const drain = () =>
    ask({
      title: `${t("cluster.drain")}: ${nameOf(node)}`,
      text: t("cluster.drain_text"),
      submit: t("cluster.drain"),
      run: () => api.post("/cluster/nodes/{node}/drain", which),
    });
  const weigh = () =>
    ask({
      title: nameOf(node),
      fields: (
        <Input
          name="weight"
          type="number"
          min={1}
          label={t("cluster.weight")}
          hint={t("cluster.weight_hint")}
          initial={node.weight}
          required
        />
      ),
      run: (values) => api.put("/cluster/nodes/{node}/weight", { ...which, weight: values.number("weight") }),
    });
  const remove = () =>
    askToRemove(nameOf(node), t("cluster.remove_text"), () => api.delete("/cluster/nodes/{node}", which));
  return (
    <>
      <button onClick={weigh}>{t("cluster.weight")}</button>
      {node.state === "draining" ? (
        <ActionButton run={() => api.post("/cluster/nodes/{node}/undrain", which)}>{t("cluster.undrain")}</ActionButton>
      ) : (
        <button onClick={drain}>{t("cluster.drain")}</button>
      )}
      {(node.state === "draining" || !node.is_linked) && (
        <button class="danger" onClick={remove}>
          {t("common.remove")}
        </button>
      )}
    </>
  );
}

function NodeState({ node, isCoordinator }: { node: ClusterNode; isCoordinator: boolean }) {
  if (!node.is_linked) {
    return (
      <Lines
        first={<Badge tone="bad" text={t("cluster.unreachable")} />}
        second={node.silent_seconds && formatDuration(node.silent_seconds)}
      />
    );
  }
  const notes = [isCoordinator && t("cluster.coordinator"), node.is_this_node && t("cluster.this"), node.trouble];
  return (
    <Lines
      first={<Badge tone={node.state === "active" ? "good" : "warning"} text={word("node", node.state)} />}
      second={notes.filter(Boolean).join(" · ")}
    />
  );
}

function Nodes({ cluster }: { cluster: Cluster }) {
  const nodes = cluster.nodes.filter((node) => node.state !== "removed");
  const ratio = (some: number, all: number) => `${formatNumber(some)} / ${formatNumber(all)}`;
  const { all = 0, safe = 0, leaderless = 0 } = cluster.partitions ?? {};
  return (
    <>
      <section class={`card health ${HEALTH_TONES[cluster.health] ?? ""}`}>
        <h2>{word("health", cluster.health)}</h2>
        <div lang="en">
          {[cluster.summary, ...cluster.warnings].map((text) => (
            <p key={text}>{text}</p>
          ))}
        </div>
      </section>
      <Figures
        figures={[
          [t("cluster.reachable"), ratio(nodes.filter((node) => node.is_linked).length, nodes.length)],
          [t("cluster.safe"), ratio(safe, all)],
          [t("cluster.leaderless"), formatNumber(leaderless)],
        ]}
      />
      <Card
        title={t("cluster.nodes")}
        actions={
          <ActionButton kind="primary" run={addNode}>
            {t("cluster.add")}
          </ActionButton>
        }
      >
        <Table
          rows={nodes}
          empty=""
          columns={[
            [
              t("cluster.node"),
              (node) => (
                <Lines
                  first={`${nameOf(node)}: ${node.hostname}`}
                  second={[node.addresses[0], node.zone, node.version].filter(Boolean).join(" · ")}
                />
              ),
            ],
            [
              t("common.state"),
              (node) => <NodeState node={node} isCoordinator={node.node === cluster.serves_clients} />,
            ],
            [t("cluster.replicas"), (node) => ratio(node.copies ?? 0, node.should_have ?? 0), "number"],
            [t("cluster.leads"), (node) => formatNumber(node.leads ?? 0), "number"],
            ["CPU", ({ load }) => load && formatShare(load.busy_percent / 100), "number"],
            [
              t("folders.space"),
              ({ load }) => load && `${formatBytes(load.volume_used_bytes)} / ${formatBytes(load.volume_bytes)}`,
              "number",
            ],
          ]}
          actions={(node) => <NodeActions node={node} />}
        />
      </Card>
    </>
  );
}

export function ClusterPage() {
  useRefreshEvery(5);
  const alone = (
    <Card title={t("cluster.alone")}>
      <p>{t("cluster.alone_text")}</p>
      <Copyable text="posthorn cluster init" />
    </Card>
  );
  return (
    <Page title={t("page.cluster")}>
      <Loaded from={useGet("/status")}>{({ cluster }) => (cluster ? <Nodes cluster={cluster} /> : alone)}</Loaded>
    </Page>
  );
}
