// The mailing lists that an account owns: their waiting posts, their moderation and their members.
import { api, type ArgumentsOf } from "../core/api";
import type { List } from "../core/api_types";
import { formatTime } from "../core/format";
import { useGet, usePaging } from "../core/loading";
import { t, word, wordsOf } from "../core/texts";
import { ActionButton, finish, tell } from "../ui/action";
import { ColleaguesInput } from "../ui/colleagues";
import { ask, closeDialog, showDialog } from "../ui/dialog";
import { Input, Select } from "../ui/form";
import { Badge, Card, Lines } from "../ui/layout";
import { Empty, Loaded } from "../ui/states";
import { Subject } from "../ui/subject";
import { PagedTable, Table } from "../ui/table";
import { PreviewText } from "./quarantined";

type Change = ArgumentsOf<"POST", "/lists/{address}/changes">;
type PostName = ArgumentsOf<"GET", "/lists/{address}/posts/{id}">;

const change = (request: Change) => api.post("/lists/{address}/changes", request).then(() => t("common.saved"));

export const ModerationSelect = (props: { initial?: string; value?: string; onChoice?: (value: string) => void }) => (
  <Select
    name="moderation"
    label={t("my_lists.moderation")}
    options={wordsOf("my_lists.moderation", ["nobody", "non-members", "everybody"])}
    {...props}
  />
);

const PostText = (post: PostName) => <PreviewText preview={useGet("/lists/{address}/posts/{id}", post)} />;

function Decision(post: PostName) {
  const approve = async () => {
    await api.post("/lists/{address}/posts/{id}/approve", post);
    closeDialog();
    return t("my_lists.approved");
  };
  const reject = () =>
    ask({
      title: t("my_lists.reject"),
      text: t("my_lists.reject_text"),
      fields: <Input name="reason" label={t("my_lists.reason")} />,
      submit: t("my_lists.reject"),
      isDangerous: true,
      run: (values) =>
        api
          .post("/lists/{address}/posts/{id}/reject", { ...post, reason: values.text("reason") })
          .then(() => t("my_lists.rejected")),
    });
  return (
    <>
      <ActionButton run={approve}>{t("my_lists.approve")}</ActionButton>
      <button class="danger" onClick={reject}>
        {t("my_lists.reject")}
      </button>
    </>
  );
}

export function WaitingPosts({ address }: { address: string }) {
  const show = (post: PostName) => showDialog(t("my_lists.post"), <PostText {...post} />, <Decision {...post} />);
  const paging = usePaging("/lists/{address}/posts", "posts", { address });
  const shown = paging.data ?? [];
  const rejectShown = () =>
    ask({
      title: t("my_lists.reject_shown"),
      text: t("my_lists.reject_shown_text"),
      submit: t("my_lists.reject"),
      isDangerous: true,
      run: async () => {
        for (const { id } of shown) await api.post("/lists/{address}/posts/{id}/reject", { address, id });
        return t("common.saved");
      },
    });
  return (
    <>
      <PagedTable
        paging={paging}
        empty={t("my_lists.no_posts")}
        columns={[
          [t("my_lists.post"), (post) => <Lines first={<Subject text={post.subject} />} second={post.from} />],
          [t("quarantine.why"), (post) => word("my_lists.why", post.reason)],
          [t("common.time"), (post) => formatTime(post.queued_at), "short"],
        ]}
        actions={({ id }) => (
          <>
            <button onClick={() => show({ address, id })}>{t("common.show")}</button>
            <Decision address={address} id={id} />
          </>
        )}
      />
      {shown.length > 1 && (
        <p>
          <button class="danger" onClick={rejectShown}>
            {t("my_lists.reject_shown")}
          </button>
        </p>
      )}
    </>
  );
}

// Somebody who is a member through a domain or a group has a row only after unsubscribing.
function Members({ list: { address, members, unsubscribed } }: { list: List }) {
  const resubscribe = (member: string) =>
    ask({
      title: member,
      text: t("my_lists.resubscribe_text"),
      submit: t("my_lists.resubscribe"),
      run: () => change({ address, resubscribe: [member] }),
    });
  const cell = (member: string) => (
    <>
      {member} {unsubscribed.includes(member) && <Badge tone="warning" text={t("my_lists.unsubscribed")} />}
    </>
  );
  return (
    <Table
      rows={[...new Set([...members, ...unsubscribed])].sort()}
      empty={t("my_lists.no_members")}
      columns={[[t("common.address"), cell]]}
      actions={(member) => (
        <>
          {unsubscribed.includes(member) && (
            <button onClick={() => resubscribe(member)}>{t("my_lists.resubscribe")}</button>
          )}
          {members.includes(member) && (
            <ActionButton run={() => change({ address, remove: [member] })}>{t("common.remove")}</ActionButton>
          )}
        </>
      )}
    />
  );
}

function OwnedList({ list }: { list: List }) {
  const { address } = list;
  const add = () =>
    ask({
      title: t("my_lists.add"),
      fields: <ColleaguesInput name="add" label={t("my_lists.members")} required />,
      run: (values) => change({ address, add: values.list("add") }),
    });
  const moderate = (moderation: string) =>
    void change({ address, moderation: moderation as List["moderation"] }).then(finish, (error: unknown) =>
      tell({ error }),
    );
  return (
    <Card
      title={address}
      text={list.name}
      actions={
        <button class="primary" onClick={add}>
          {t("my_lists.add")}
        </button>
      }
    >
      <ModerationSelect value={list.moderation} onChoice={moderate} />
      <h3>{t("my_lists.posts")}</h3>
      <WaitingPosts address={address} />
      <h3>{t("my_lists.members")}</h3>
      <Members list={list} />
    </Card>
  );
}

export const MyListsPage = ({ address }: { address: string }) => (
  <Loaded from={useGet("/accounts/{address}/lists", { address })}>
    {({ lists }) =>
      lists.length === 0 ? (
        <Card>
          <Empty text={t("my_lists.empty")} />
        </Card>
      ) : (
        lists.map((list) => <OwnedList key={list.address} list={list} />)
      )
    }
  </Loaded>
);
