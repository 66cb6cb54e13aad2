// The ways to sign in that only the page has: links and the OpenID provider.

import { useLayoutEffect, useRef } from "preact/hooks";
import { RequestError, request } from "./api";
import { chat } from "./chat";
import { answered, hasSignIn } from "./credentials";
import { draft } from "./draft";
import { keepAddress, rewriteAddress } from "./navigation";
import { outbox, press, sendLinkCode, sendProviderResponse } from "./outbox";
import { Store, useStore } from "./store";
import { _ } from "./texts";

/** The code of a link that has not been used yet. */
const link = new Store({ code: "" });
/** In sessionStorage: the code with which this tab has created the course, from setup_page.html. */
const FOUNDER_KEY = "homeroom-founder";

/** Handles the buttons that leave the page. Returns false for any other. */
export function leavesPage(data: string) {
  if (data === "whoami:link") window.open("api/telegram", "_blank", "noopener");
  else if (data === "start:provider") void goToProvider("api/provider", { connect: false });
  else if (data === "start:connect") void goToProvider("api/provider", { connect: true });
  else if (data === "start:leave") void goToProvider("api/provider/sign-out", {});
  else return false;
  return true;
}

let isLeaving = false;

/** @param route which returns the address */
async function goToProvider(route: string, body: { connect?: boolean }) {
  if (isLeaving) return; // a second request would replace the cookie of the first
  isLeaving = true;
  try {
    const { url } = await request(route, { body });
    keepAddress();
    location.assign(url);
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    draft.set({ problem: error.message });
  } finally {
    isLeaving = false;
  }
}

/** Reads the code of a link or the response of a provider or an LMS, and begins an empty chat. */
export function begin() {
  let greeted = "";
  const query = new URLSearchParams(location.search).has("state") ? location.search.slice(1) : "";
  let response = document.documentElement.dataset.launch ?? query;
  if (response) rewriteAddress();
  const founderCode = takeFounderCode();

  function takeCode() {
    const code = new URLSearchParams(location.hash.slice(1)).get("start");
    if (code === null) return;
    rewriteAddress();
    link.set({ code: /^[\w-]+$/.test(code) ? code : "" });
  }

  function start() {
    const { loaded, owner, messages, user, accounts, asks } = chat.state;
    const { code } = link.state;
    if (!loaded) return;
    if (response) sendProviderResponse(response);
    response = "";
    // Any other link signs its owner in, and somebody else may have sent it.
    if (code.startsWith("join-") || code === founderCode) return void sendCode();
    // A session can end without a change of the owner.
    const reader = `${owner} ${user}`;
    if (code || greeted === reader || document.hidden) return;
    // The greeting would push the demo's examples off a phone's screen.
    if (!user && accounts.some(({ examples }) => examples.length > 0)) return;
    greeted = reader;
    const hasWayIn = asks || messages.some((each) => each.buttons.length > 0 || hasSignIn(each));
    if ((user ? messages.length === 0 : !hasWayIn) && outbox.state.items.length === 0) press("start");
  }

  chat.subscribe(start);
  link.subscribe(start);
  addEventListener("hashchange", takeCode);
  document.addEventListener("visibilitychange", start);
  takeCode();
}

function takeFounderCode() {
  try {
    const code = sessionStorage.getItem(FOUNDER_KEY);
    sessionStorage.removeItem(FOUNDER_KEY);
    return code;
  } catch {
    return null; // storage is blocked
  }
}

async function sendCode() {
  const { code } = link.state;
  link.set({ code: "" });
  await answered(() => sendLinkCode(code));
  if (needsPassword()) press("password");
}

/** Whether closing the browser would lock the user out. The bot's welcome then proposes a password. */
function needsPassword() {
  const { endsWithBrowser, messages } = chat.state;
  const buttons = messages.findLast(({ kind }) => kind !== "notification")?.buttons.flat() ?? [];
  return endsWithBrowser && buttons.some(({ data, weight }) => data === "password" && weight === "primary");
}

export function LinkCard() {
  const { code } = useStore(link);
  const { user } = useStore(chat);
  const card = useRef<HTMLElement>(null);
  useLayoutEffect(() => card.current?.focus(), [code]);
  return (
    code && (
      <section class="card link-card" ref={card} tabindex={-1} aria-labelledby="link-title">
        <h2 id="link-title">{_("You opened a personal link")}</h2>
        <p>{_("It signs in the person for whom it was made. Use it only if it is yours.")}</p>
        {user && (
          <p>
            <b>{_("You are signed in as {user}. The link may sign you out.", { user })}</b>
          </p>
        )}
        <div class="buttons">
          <button type="button" class="button primary" onClick={sendCode}>
            {_("Sign in with this link")}
          </button>
          <button type="button" class="button" onClick={() => link.set({ code: "" })}>
            {_("Cancel")}
          </button>
        </div>
      </section>
    )
  );
}
