const paths = {
  ghost: "M4 22V10a8 8 0 0 1 16 0v12l-4-3-4 3-4-3zM9 10v1m6-1v1",
  overview: "M2 13h4l3-8 5 14 3-6h5",
  query: "M4 6l6 6-6 6m9 0h7",
  tables: "M3 4h18v16H3zM3 9h18M3 14.5h18M9 9v11",
  schema: "M3 3h8v6H3zM13 15h8v6h-8zM7 9v9h6",
  statements: "M4 5h16M4 10h11M4 15h7M4 20h3",
  slow: "M12 5a8 8 0 1 0 .01 0M12 9v4l3 2M9 2h6",
  sessions: "M9 4a3.5 3.5 0 1 0 .01 0M2 21a7 7 0 0 1 14 0M16 4a3.5 3.5 0 0 1 0 7m3 4q3 2 3 6",
  cluster: "M9 3h6v5H9zM2 16h6v5H2zM16 16h6v5h-6zM10 8l-5 8m9-8l5 8M8 19h8",
  shards: "M3 3h8v8H3zM15 3h6v8h-6zM3 15h5v6H3zM12 15h9v6h-9z",
  sagas: "M3 7h15m-4-4l4 4-4 4M21 17H6m4-4l-4 4 4 4",
  replication: "M5 19v.01M4 11a9 9 0 0 1 9 9M4 4a16 16 0 0 1 16 16",
  roles: "M8 11a4.5 4.5 0 1 0 .01 0M11 12l9-9m-4 4l3 3",
  menu: "M4 6h16M4 12h16M4 18h16",
  backups: "M3 4h18v5H3zM5 9v11h14V9M10 13h4",
  checks: "M12 2l8 3v7q0 7-8 10-8-3-8-10V5zM8.5 12l2.5 2.5 4.5-5",
  settings: "M3 7h18M3 17h18M8 4v6m8 4v6",
  logs: "M5 3h14v18H5zM9 8h6M9 12h6M9 16h3",
  alerts: "M12 3l10 17H2zM12 10v4m0 3v.01",
  theme: "M20 14A8.5 8.5 0 1 1 10 4a7 7 0 0 0 10 10",
  search: "M10 3a7 7 0 1 0 .01 0M15 15l6 6",
};

export type IconName = keyof typeof paths;
export const Icon = ({ name }: { name: IconName }) => (
  <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
    <path d={paths[name]} />
  </svg>
);
