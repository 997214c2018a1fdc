// Line icons on a grid of 24 by 24. They only decorate: each stands beside a text that says the same.
export const circle = (x: number, y: number, radius: number) =>
  `M${x - radius} ${y}a${radius} ${radius} 0 1 0 ${2 * radius} 0a${radius} ${radius} 0 1 0 ${-2 * radius} 0`;

const SHIELD = "M12 3l8 3v6c0 4-3 7.5-8 9c-5-1.5-8-5-8-9V6z";

const PATHS = {
  archive: "M3 4h18v5H3zM5 9v11h14V9M10 13h4",
  at: `${circle(12, 12, 3.5)}M15.5 8v5.5a2.75 2.75 0 0 0 5.5 0V12a9 9 0 1 0-4 7.5`,
  backup: "M4 6c0-4 16-4 16 0s-16 4-16 0v12c0 4 16 4 16 0V6M4 12c0 4 16 4 16 0",
  block: `${circle(12, 12, 9)}M5.7 5.7l12.6 12.6`,
  calendar: "M4 5h16v16H4zM4 10h16M8 3v4M16 3v4",
  chart: "M4 3v17h17M9 16v-5M14 16V6M19 16v-7",
  clock: `${circle(12, 12, 9)}M12 7v5l3 2`,
  device: "M7 3h10v18H7zM11 17.5h2",
  document: "M5 3h9l5 5v13H5zM9 12h6M9 16h6",
  filter: "M3 4h18l-7 9v7l-4-2v-5z",
  folder: "M3 5h6l2 3h10v11H3z",
  forward: "M15 5l6 6l-6 6M21 11H9a6 6 0 0 0-6 6v2",
  globe: `${circle(12, 12, 9)}M3 12h18M12 3c-5 5-5 13 0 18c5-5 5-13 0-18`,
  home: "M3 11l9-8l9 8M5 9.5V21h5v-6h4v6h5V9.5",
  import: "M12 3v12M7 10l5 5l5-5M4 16v5h16v-5",
  key: `${circle(7.5, 16.5, 4)}M10.5 13.5L20 4M16.5 7.5l3 3`,
  list: "M9 6h12M9 12h12M9 18h12M3.5 6h1M3.5 12h1M3.5 18h1",
  lock: "M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4",
  mail: "M3 5h18v14H3zM3 6l9 7l9-7",
  people: `${circle(9, 8, 3.5)}M2 20c0-7 14-7 14 0M16 4.7a3.5 3.5 0 0 1 0 6.6M19 15.5c2 1 3 2.5 3 4.5`,
  person: `${circle(12, 8, 4)}M4 21c0-8 16-8 16 0`,
  pie: `${circle(12, 12, 9)}M12 3v9l7.5 5`,
  policy: `${SHIELD}M8.5 12l2.5 2.5l4.5-5`,
  quarantine: `${SHIELD}M12 8v4.5M12 15.5v.5`,
  queue: "M3 13l3-8h12l3 8v6H3zM3 13h5l1.5 3h5l1.5-3h5",
  route: `${circle(5, 19, 2)}${circle(19, 5, 2)}M7 19h9a3.5 3.5 0 0 0 0-7H8a3.5 3.5 0 0 1 0-7h9`,
  scales: "M12 3v18M8 21h8M5 7h14M2 15l3-8l3 8c-1 2-5 2-6 0M16 15l3-8l3 8c-1 2-5 2-6 0",
  search: `${circle(10.5, 10.5, 6.5)}M15.5 15.5L21 21`,
  server: "M3 4h18v7H3zM3 13h18v7H3zM7 7.5h1M7 16.5h1",
  settings: `M3 7h10M19 7h2M3 17h2M11 17h10${circle(16, 7, 2.5)}${circle(8, 17, 2.5)}`,
  trash: "M4 7h16M9 7V4h6v3M6 7l1 14h10l1-14",
  warning: "M12 3l10 18H2zM12 10v5M12 17.5v.5",
};

export type IconName = keyof typeof PATHS;

export const Icon = ({ name }: { name: IconName }) => (
  <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
    <path d={PATHS[name]} />
  </svg>
);
