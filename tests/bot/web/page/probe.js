// What some tests in Chromium reach inside the page. Only `probe.config.js` builds it.

export { h, render } from "preact";
export { act } from "../../../../bot/adapters/web/page/actions";
export { chat, serverNow } from "../../../../bot/adapters/web/page/chat";
export { copies, TAB } from "../../../../bot/adapters/web/page/closed_tabs";
export { decryptJson } from "../../../../bot/adapters/web/page/encryption";
export { filled } from "../../../../bot/adapters/web/page/filled";

export const loadWork = () => import("../../../../bot/adapters/web/page/viewer/work");
