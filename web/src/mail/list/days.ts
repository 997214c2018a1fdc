// The headings that divide a list by age, and the room that they take between rows of one height.
export type Age = "today" | "yesterday" | "week" | "month" | "older";

/** It stands above the row at that position. */
export interface Heading {
  position: number;
  age: Age;
}

/** Each with the number of days before today at which it begins. */
const AGES: [Age, number][] = [
  ["today", 0],
  ["yesterday", 1],
  ["week", 6],
  ["month", 29],
];

/** `times` are those of the rows from `start` on, as far as they are known. */
export function headingsOf(start: number, times: (string | undefined)[], now = new Date()): Heading[] {
  const beginnings = AGES.map(([, days]) =>
    new Date(now.getFullYear(), now.getMonth(), now.getDate() - days).getTime(),
  );
  const headings: Heading[] = [];
  let before: Age | undefined;
  times.forEach((time, index) => {
    if (!time) return;
    const moment = Date.parse(time);
    const age = AGES[beginnings.findIndex((beginning) => moment >= beginning)]?.[0] ?? "older";
    const begins = before ? age !== before : start + index === 0;
    if (begins && !headings.some((one) => one.age === age)) headings.push({ position: start + index, age });
    before = age;
  });
  return headings;
}

export function geometryOf(headings: Heading[], rowHeight: number, headingHeight: number) {
  const topOf = (position: number) =>
    position * rowHeight + headingHeight * headings.filter((one) => one.position <= position).length;
  /** A heading belongs to the row below it. */
  const positionAt = (offset: number) => {
    let position = Math.floor(offset / rowHeight);
    while (position > 0 && topOf(position - 1) + rowHeight > offset) position--;
    return position;
  };
  return { topOf, positionAt };
}
