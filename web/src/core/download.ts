/** Has the browser save it among its downloads. */
export function saveFile(name: string, content: Blob): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(content);
  link.download = name;
  link.click();
  // The browser begins to read it only after this task.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
