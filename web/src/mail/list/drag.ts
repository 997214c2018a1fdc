// Dragging conversations onto a folder.
import { Store } from "../../core/store";
import { t } from "../../core/texts";
import type { Id } from "../jmap/types";
import type { Conversations } from "./commands";

export const dragged = new Store<{ accountId: Id; conversations: Conversations } | undefined>(undefined);

export function startDrag({ dataTransfer, target }: DragEvent, accountId: Id, conversations: Conversations): void {
  if (!dataTransfer) return;
  const { count } = conversations;
  const image = document.body.appendChild(document.createElement("div"));
  image.className = "mail-dragged";
  image.textContent = t(count === 1 ? "mail.drag_one" : "mail.drag_many", { count });
  dataTransfer.clearData();
  dataTransfer.setData("application/x-posthorn-conversations", "");
  dataTransfer.effectAllowed = "move";
  dataTransfer.setDragImage(image, -8, -8);
  setTimeout(() => image.remove());
  dragged.set({ accountId, conversations });
  target?.addEventListener("dragend", () => dragged.set(undefined), { once: true });
}
