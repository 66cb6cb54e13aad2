// The modules that a tab of `browser.js` can load.

const loaders = import.meta.glob(
  [
    "./{actions,addresses,chat,deadlines,draft,outbox,saves,times,unsent,uploads}.{ts,tsx}",
    "./{desk/points,grid/values,hand_in/begun,hand_in/works}.ts",
  ],
  { base: "../../../../bot/adapters/web/page" },
);

globalThis.load = (name) => (loaders[`./${name}.ts`] ?? loaders[`./${name}.tsx`])();
