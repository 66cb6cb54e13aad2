// Line icons on a grid of 24 by 24.

const PATHS = {
  attach: "M17 8v8a5 5 0 0 1-10 0V6.5a3.5 3.5 0 0 1 7 0V16a2 2 0 0 1-4 0V8",
  award: "M17.5 9a5.5 5.5 0 1 1-11 0 5.5 5.5 0 0 1 11 0M8.5 13.5 7.5 21l4.5-2.5 4.5 2.5-1-7.5",
  bars: "M4 20h16M7 16v-5M12 16V4M17 16V8",
  book: "M12 6.5C10 5 7 4.5 3.5 5v13c3.5-.5 6.5 0 8.5 1.5 2-1.5 5-2 8.5-1.5V5C17 4.5 14 5 12 6.5v13",
  camera: "M3 8h4l2-3h6l2 3h4v11H3zM15.5 13a3.5 3.5 0 1 1-7 0 3.5 3.5 0 0 1 7 0",
  chat: "M4 5h16v11h-9l-4 4v-4H4z",
  check: "m5 13 4 4L19 7",
  clock: "M21 12a9 9 0 1 1-18 0 9 9 0 0 1 18 0M12 7v5l3 2",
  close: "m6 6 12 12M18 6 6 18",
  code: "m9 8-4 4 4 4M15 8l4 4-4 4",
  dots: "M4.5 12a.75.75 0 1 0 1.5 0 .75.75 0 1 0-1.5 0M11.25 12a.75.75 0 1 0 1.5 0 .75.75 0 1 0-1.5 0M18 12a.75.75 0 1 0 1.5 0 .75.75 0 1 0-1.5 0",
  down: "m6 9 6 6 6-6",
  up: "m6 15 6-6 6 6",
  download: "M12 4v11m-5-4 5 5 5-5M5 20h14",
  edit: "M4 20l1-4L16 5l3 3L8 19zM14 7l3 3",
  expand: "M4 9V4h5M15 4h5v5M20 15v5h-5M9 20H4v-5",
  file: "M6 3h8l5 5v13H6zM14 3v5h5",
  grip: "M9 6v.01M15 6v.01M9 12v.01M15 12v.01M9 18v.01M15 18v.01",
  help: "M21 12a9 9 0 1 1-18 0 9 9 0 0 1 18 0M9.5 9.5a2.5 2.5 0 1 1 3.7 2.2c-.8.5-1.2 .9-1.2 1.8M12 17v.01",
  hidden: "M3 12c4-8 14-8 18 0-4 8-14 8-18 0M14.5 12a2.5 2.5 0 1 1-5 0 2.5 2.5 0 0 1 5 0M5 20 19 4",
  home: "M4 11l8-7 8 7v9h-5v-6H9v6H4z",
  inbox: "M4 13l2-8h12l2 8v6H4zh5l1 2.5h4l1-2.5h5",
  key: "M12 16a4 4 0 1 1-8 0 4 4 0 0 1 8 0M11 13l9-9M17 7l3 3M14 10l2 2",
  less: "M6 12h12",
  list: "M9 7h11M9 12h11M9 17h11M4.5 7v.01M4.5 12v.01M4.5 17v.01",
  lock: "M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3",
  more: "M6 12h12M12 6v12",
  next: "m9 6 6 6-6 6",
  page: "M6 3h8l5 5v13H6zM14 3v5h5M9.5 13h6M9.5 17h6",
  panel: "M3 5h18v14H3zM13 5v14M16 9h2m-2 3h2",
  people:
    "M13 8a3.5 3.5 0 1 1-7 0 3.5 3.5 0 0 1 7 0M3 20a6.5 6 0 0 1 13 0M16.5 5a3.5 3.5 0 0 1 0 6M19 15a6 6 0 0 1 2.5 5",
  picture: "M4 5h16v14H4zM4 16l5-5 4 4 2-2 5 5M15.5 9v.01",
  previous: "m15 6-6 6 6 6",
  reply: "m9 6-5 5 5 5M4 11h10a6 6 0 0 1 6 6v1",
  rotate: "M19 13a7 7 0 1 1-7-7h5m-3-3 3 3-3 3",
  search: "M17 10.5a6.5 6.5 0 1 1-13 0 6.5 6.5 0 0 1 13 0m-1.5 5L20 20",
  send: "M12 19V5m-6 6 6-6 6 6",
  servers: "M4 5h16v6H4zM4 13h16v6H4zM8 8v.01M8 16v.01",
  slides: "M3 4h18M5 4v11h14V4M12 15v3m-4 3 4-3 4 3",
  sound: "M4 10v4h3l5 4V6l-5 4zM16 9a4 4 0 0 1 0 6",
  video: "M3 5h18v14H3zM10 9l5 3-5 3z",
  sliders: "M4 7h9m4 0h3M17 7a2 2 0 1 1-4 0 2 2 0 0 1 4 0M4 17h3m4 0h9M11 17a2 2 0 1 1-4 0 2 2 0 0 1 4 0",
  table: "M4 5h16v14H4zM4 10h16M4 14.5h16M10 5v14",
  tasks: "M5 5h14v16H5zM9 3h6v4H9zM9 14l2 2 4-4.5",
  signOut: "M10 4H5v16h5M10 12h11m-4-4 4 4-4 4",
};

export type IconName = keyof typeof PATHS;

/** For decoration: the text beside it, or the button's label, has the meaning. */
export function icon(name: keyof typeof PATHS) {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}

/**
 * A button that is off keeps the focus, which a disabled one would lose. One that `repeats` counts both halves
 * of a double tap.
 */
export function IconButton({
  name,
  label,
  isOff,
  repeats,
  onClick,
}: {
  name: keyof typeof PATHS;
  label: string;
  isOff?: boolean;
  repeats?: boolean;
  onClick: () => void;
}) {
  return (
    <button
      type="button"
      class="icon-button"
      aria-label={label}
      title={label}
      aria-disabled={isOff}
      data-repeats={repeats}
      onClick={() => isOff || onClick()}
    >
      {icon(name)}
    </button>
  );
}
