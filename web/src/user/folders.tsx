// Quota by folder, sharing, and deleted folders.
import { api, path } from "../core/api";
import { formatBytes, formatNumber, formatTime } from "../core/format";
import { useGet, useLoading, usePaging } from "../core/loading";
import { t, word } from "../core/texts";
import { ActionButton } from "../ui/action";
import { ask } from "../ui/dialog";
import { AddressInput, Select } from "../ui/form";
import { Bar, Card } from "../ui/layout";
import { Loaded } from "../ui/states";
import { PagedTable, Table } from "../ui/table";

interface Folder {
  name: string;
  exists: boolean;
  mails: number;
  bytes: number;
}

export interface Usage {
  mails: number;
  bytes: number;
  bytes_max: number;
}

interface Grant {
  user: string;
  rights: string;
  folder?: string;
}

export const folderName = (name: string) => (name === "INBOX" ? t("folders.inbox") : name);

export const usageText = ({ bytes, bytes_max }: Usage) =>
  bytes_max > 0
    ? t("folders.used_of", { used: formatBytes(bytes), quota: formatBytes(bytes_max) })
    : formatBytes(bytes);

/** All folders of the account, the largest first. */
export const useFolders = (address: string) =>
  useLoading(address, async () => {
    const folders: Folder[] = [];
    for (let after: string | undefined = ""; after !== undefined;) {
      const page: { mailboxes: Folder[]; next?: string } = await api.get(path`/accounts/${address}/folders`, {
        after,
        limit: 1000,
      });
      folders.push(...page.mailboxes.filter((folder) => folder.exists));
      after = page.next;
    }
    return folders.sort((a, b) => b.bytes - a.bytes);
  });

const FOLDERS_SHOWN_MAX = 100;

function Space({ address }: { address: string }) {
  const usage = useGet<Usage>(path`/accounts/${address}`).data;
  const folders = useFolders(address);
  const text = usage && t(usage.bytes_max > 0 ? "folders.used" : "folders.used_freely", { usage: usageText(usage) });
  return (
    <Card title={t("folders.space")} text={text}>
      {usage && usage.bytes_max > 0 && <Bar share={usage.bytes / usage.bytes_max} isLimit />}
      <Loaded from={folders}>
        {(all) => (
          <>
            <Table
              rows={all.slice(0, FOLDERS_SHOWN_MAX)}
              empty=""
              columns={[
                [t("common.folder"), (folder) => folderName(folder.name)],
                [t("common.mails"), (folder) => formatNumber(folder.mails), "number"],
                [t("common.size"), (folder) => formatBytes(folder.bytes), "number"],
                [t("common.share"), (folder) => <Bar share={folder.bytes / Math.max(usage?.bytes ?? Infinity, 1)} />],
              ]}
            />
            {all.length > FOLDERS_SHOWN_MAX && (
              <p class="muted">{t("folders.more", { count: all.length - FOLDERS_SHOWN_MAX })}</p>
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}

/** By the letters of RFC 4314. */
function rightsText(letters: string): string {
  if (letters.includes("a")) return t("rights.admin");
  return /[itw]/.test(letters) ? t("rights.write") : t("rights.read");
}

function Sharing({ address }: { address: string }) {
  const acl = useGet<{ grants: Grant[] }>(path`/accounts/${address}/acl`);
  const names = (useFolders(address).data ?? [])
    .map((folder) => folder.name)
    .sort((a, b) => Number(b === "INBOX") - Number(a === "INBOX") || a.localeCompare(b));
  const allFolders = t("folders.all");
  const share = () =>
    ask({
      title: t("folders.share"),
      submit: t("folders.share_submit"),
      fields: (
        <>
          <Select
            name="folder"
            label={t("common.folder")}
            hint={t("folders.share_hint")}
            options={[...names.map((name) => [name, folderName(name)] as const), ["", allFolders]]}
          />
          <AddressInput name="user" label={t("folders.with")} />
          <Select
            name="rights"
            label={t("folders.rights")}
            options={["read", "write", "admin"].map((name) => [name, word("rights", name)])}
          />
        </>
      ),
      run: async (values) => {
        const grant = { folder: values.exact("folder"), rights: values.text("rights") };
        const { shown_as } = await api.put<{ shown_as: string }>(
          path`/accounts/${address}/acl/${values.text("user")}`,
          grant,
        );
        return t("folders.shared", { name: shown_as });
      },
    });
  return (
    <Card
      title={t("folders.sharing")}
      actions={
        names.length > 0 && (
          <button class="primary" onClick={share}>
            {t("folders.share")}
          </button>
        )
      }
    >
      <Loaded from={acl}>
        {({ grants }) => (
          <Table
            rows={grants}
            empty={t("folders.not_shared")}
            columns={[
              [t("common.folder"), (grant) => folderName(grant.folder ?? allFolders)],
              [t("folders.with"), (grant) => grant.user],
              [t("folders.rights"), (grant) => (grant.rights ? rightsText(grant.rights) : t("rights.none"))],
            ]}
            actions={({ user, folder }) => (
              <ActionButton run={() => api.delete(path`/accounts/${address}/acl/${user}`, { folder })}>
                {t("folders.unshare")}
              </ActionButton>
            )}
          />
        )}
      </Loaded>
    </Card>
  );
}

function DeletedFolders({ address }: { address: string }) {
  const paging = usePaging<{ folder: string; deleted: string }>(
    path`/accounts/${address}/deleted`,
    "items",
    { only_folders: true },
    1000,
  );
  const undelete = async (folder: string) => {
    for (let left = 1; left > 0;)
      ({ left } = await api.post<{ left: number }>(path`/accounts/${address}/undelete-folder`, { folder }));
    return t("folders.undeleted", { folder });
  };
  return (
    <Card title={t("folders.deleted")}>
      <PagedTable
        paging={paging}
        empty={t("folders.none_deleted")}
        columns={[
          [t("common.folder"), (item) => item.folder],
          [t("state.deleted"), (item) => formatTime(item.deleted), "short"],
        ]}
        actions={(item) => <ActionButton run={() => undelete(item.folder)}>{t("where.undelete")}</ActionButton>}
      />
    </Card>
  );
}

export const FoldersPage = ({ address }: { address: string }) => (
  <>
    <Space address={address} />
    <Sharing address={address} />
    <DeletedFolders address={address} />
  </>
);
