// The small page that a button in Telegram opens. It leads to the course only when this window is signed in
// from the chat of the person who has pressed the button. Accounts of Telegram can share one window.

import { type ComponentChildren, render } from "preact";
import { RequestError, request } from "../api";
import { _, setLanguage } from "../texts";
import { HAND_IN_KEY, isFramed, isInTelegram, openLinksOutside, tellTelegram } from "./bridge";

const options = new URLSearchParams(location.search);
const initData = new URLSearchParams(location.hash.slice(1)).get("tgWebAppData") ?? "";
const target = options.get("to") ?? "";
const handsIn = target.match(/^submit\/(A\d{1,9})$/)?.[1];
const address = handsIn ? `assignments/${handsIn}` : target;
const inBrowser = `../#${address}`;
let course = "Homeroom";

function show(content: ComponentChildren) {
  render(
    <main class="placeholder">
      <section class="card" style={{ textAlign: "start" }}>
        <h1>{course}</h1>
        {content}
      </section>
    </main>,
    document.body,
  );
}

/** @param user whom the person has confirmed */
async function launch(user?: string) {
  show(<p role="status">{_("Loading…")}</p>);
  try {
    const snapshot = await request("api/chat");
    setLanguage(snapshot.language, snapshot.texts);
    course = snapshot.course || course;
    const body = { bot: options.get("bot"), initData, user, inOwnApp: !isFramed };
    const found = await request("api/launch", { body });
    if (found.isOpen) enter();
    else ask(found, snapshot.user);
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    explain(error, () => launch(user));
  }
}

function enter() {
  try {
    sessionStorage.setItem(HAND_IN_KEY, handsIn ?? "");
  } catch {
    // The assignment has a button for it.
  }
  location.replace(`./#${address}`);
}

/**
 * Another bot can open this page with its owner's initData, and only the person can tell.
 * @param before who is signed in in this window
 */
function ask({ user, name }: { user: string; name: string }, before: string) {
  show(
    <>
      <p>{_("Continue only if this is your own account: {name} ({user}).", { name, user })}</p>
      {before && before !== user && (
        <p>
          <b>{_("You are signed in as {user}. The link may sign you out.", { user: before })}</b>
        </p>
      )}
      <div class="buttons">
        <button type="button" class="button primary" onClick={() => launch(user)}>
          {_("Continue as {user}", { user })}
        </button>
        <button type="button" class="button" onClick={() => tellTelegram("web_app_close")}>
          {_("Cancel")}
        </button>
      </div>
    </>,
  );
}

function explain(error: RequestError, retry: () => void) {
  const why = error.status === 401 ? _("This browser allows no cookies inside Telegram.") : error.message;
  show(
    <>
      <p role="alert">{why}</p>
      <div class="buttons">
        {error.isOutage && (
          <button type="button" class="button primary" onClick={retry}>
            {_("Try again")}
          </button>
        )}
        <a class="button" href={inBrowser} target="_blank" rel="noopener">
          {_("Open in the browser")}
        </a>
      </div>
    </>,
  );
}

if (isInTelegram()) {
  history.replaceState(null, "", location.pathname + location.search);
  addEventListener("hashchange", () => location.reload()); // Telegram can use the window for the next press
  tellTelegram("web_app_ready");
  tellTelegram("web_app_expand");
  openLinksOutside();
  void launch();
} else {
  // It is a link that somebody has sent, so its initData is theirs.
  location.replace(inBrowser);
}
