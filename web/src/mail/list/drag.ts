// Dragging conversations onto a folder.
import { t } from "../../core/texts";
import type { Conversations, Moving } from "./commands";

/** It stays after a drag whose row has left the document, since that gets no event "dragend". */
let last: { type: string; moving: Moving } | undefined;

export function startDrag({ dataTransfer }: DragEvent, conversations: Conversations): void {
  if (!dataTransfer) return;
  const { count, areMessages } = conversations;
  const image = document.body.appendChild(document.createElement("div"));
  image.className = "mail-dragged";
  image.textContent = t(areMessages ? "mail.drag_messages" : count === 1 ? "mail.drag_one" : "mail.drag_many", {
    count,
  });
  last = { type: `application/x-posthorn-${crypto.randomUUID()}`, moving: conversations.moving() };
  dataTransfer.clearData();
  dataTransfer.setData(last.type, "");
  dataTransfer.effectAllowed = "move";
  dataTransfer.setDragImage(image, -8, -8);
  setTimeout(() => image.remove());
}

/** Undefined for a file, or for the conversations of another tab. */
export const draggedIn = ({ dataTransfer }: DragEvent) =>
  last && dataTransfer?.types.includes(last.type) ? last.moving : undefined;
