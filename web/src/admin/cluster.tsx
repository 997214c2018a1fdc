import { api } from "../core/api";
import type { Cluster, ClusterNode, SiteFinding } from "../core/api_types";
import { formatBytes, formatDuration, formatNumber, formatShare, formatTime } from "../core/format";
import { useGet, useRefreshEvery } from "../core/loading";
import { t, word } from "../core/texts";
import { ActionButton, Copyable } from "../ui/action";
import { showDialog } from "../ui/dialog";
import { Card, Figures, Lines, Page } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Table } from "../ui/table";
import { CheckCard } from "./cluster_check";
import { nameOf, NodeActions, StateBadge } from "./cluster_node";
import { FindingsCard } from "./findings";
import { HEALTH_TONES } from "./overview";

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

function NodeState({ node, isCoordinator }: { node: ClusterNode; isCoordinator: boolean }) {
  const until = node.maintenance_until && t("cluster.maintenance_until", { time: formatTime(node.maintenance_until) });
  const notes = node.is_linked
    ? [isCoordinator && t("cluster.coordinator"), node.is_this_node && t("cluster.this"), node.trouble]
    : [until && t("node.unreachable"), node.silent_seconds && formatDuration(node.silent_seconds)];
  return <Lines first={<StateBadge node={node} />} second={[until, ...notes].filter(Boolean).join(" · ")} />;
}

function Nodes({ cluster, findings }: { cluster: Cluster; findings: SiteFinding[] }) {
  const nodes = cluster.nodes.filter((node) => node.state !== "removed");
  const ratio = (some: number, all: number) => `${formatNumber(some)} / ${formatNumber(all)}`;
  const { all = 0, safe = 0, leaderless = 0 } = cluster.partitions ?? {};
  return (
    <>
      <section class={`card health ${HEALTH_TONES[cluster.health] ?? ""}`}>
        <h2>{word("health", cluster.health)}</h2>
        <p lang="en">{cluster.summary}</p>
      </section>
      <FindingsCard findings={findings} />
      <Figures
        figures={[
          [t("cluster.reachable"), ratio(nodes.filter((node) => node.is_linked).length, nodes.length)],
          [t("cluster.safe"), ratio(safe, all)],
          [t("cluster.leaderless"), formatNumber(leaderless)],
        ]}
      />
      <CheckCard cluster={cluster} />
      <Card
        title={t("cluster.nodes")}
        actions={
          <ActionButton kind="primary" run={addNode}>
            {t("cluster.add")}
          </ActionButton>
        }
      >
        <div class="cluster-nodes">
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
                ({ load }) =>
                  load && (
                    <Lines first={formatBytes(load.volume_used_bytes)} second={`/ ${formatBytes(load.volume_bytes)}`} />
                  ),
                "number",
              ],
            ]}
            actions={(node) => <NodeActions node={node} />}
          />
        </div>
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
      <Loaded from={useGet("/status")}>
        {({ cluster, findings }) => (cluster ? <Nodes cluster={cluster} findings={findings} /> : alone)}
      </Loaded>
    </Page>
  );
}
