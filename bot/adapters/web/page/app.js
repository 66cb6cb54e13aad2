// The page's layout, and its start.

import { CHAT, isThreads, OVERVIEW, PROJECTOR, sheetAt, withoutSpot } from "./addresses.js";
import { BottomBar, FoldedPlaces, GroupTabs, Header } from "./bar.js";
import { chat, follow, reconnect } from "./chat.js";
import { Composer, DropZone } from "./composer.js";
import { AccountsCard, followDemo, OwnExamples } from "./demo.js";
import { entrance, followDesk, returnToDesk, showsDesk } from "./desk/entrance.js";
import { device } from "./device/own.js";
import { followDevice } from "./device/session.js";
import { ignoreDoublePresses } from "./double_presses.js";
import { FailedActions } from "./failed_actions.js";
import { input, isTouch, keepFocus, typeIntoInput } from "./focus.js";
import { History } from "./history.js";
import { IconButton, icon } from "./icons.js";
import { followAddress, go, navigation, shownTask } from "./navigation.js";
import { followNotices, Notice, UndoOffer } from "./notice.js";
import { LoadedDesk, LoadedPlace, LoadedPoll, LoadedSession, LoadedTask, LoadedWorks } from "./on_demand.js";
import { isSignOut, outbox } from "./outbox.js";
import { followOverview, noteFirstStep, Overview, showsPlace } from "./overview.js";
import { followPolls } from "./poll/current.js";
import { BlockedProjector, ToProjector } from "./poll/window.js";
import { followRecipient } from "./recipient.js";
import { followDocuments, openFromMessage, Side, side } from "./side.js";
import { begin, LinkCard } from "./sign_in.js";
import { keepSignOut } from "./sign_out.js";
import { spokenText } from "./spans.js";
import { useChanges, useStore } from "./store.js";
import { askingTask } from "./tasks/steps.js";
import { _ } from "./texts.js";
import { html, render, useLayoutEffect, useState } from "./ui.js";
import { keepUnsent, StorageWarning } from "./unsent.js";

const ANNOUNCED_MAX = 5;
const KEYBOARD_PIXELS_MIN = 150;

function App() {
  const { loaded, owner, user, accounts, messages, secret, generation } = useStore(chat);
  const { subject, opener, isWide } = useStore(side);
  const { address, place, isBeside } = useStore(navigation);
  /** Where the messages are, if a place is shown. */
  const layout = showsPlace() ? (address === CHAT ? "beside" : "behind") : "";
  const task = shownTask();
  const { items } = useStore(outbox);
  useLayoutEffect(() => {
    if (loaded && user && !isTouch() && document.activeElement === document.body) input()?.focus();
  }, [loaded]);
  if (!loaded) return html`<main class="placeholder"><${Connection} /></main>`;
  if (user && items.some(isSignOut) && items.some(({ status }) => status === "waiting"))
    return html`<${SigningOut} />`;
  if (user && PROJECTOR.test(address)) return html`<${ToProjector} address=${address} />`;
  if (showsDesk()) return html`<${LoadedDesk} /><${DropZone} />`;
  const covered = subject !== null && !isWide;
  // While the bot waits for a password, it would take any message for that.
  const taskHasInput = secret && askingTask()?.id === task;
  const hasOtherField = task || isThreads(address) || sheetAt(address);
  const offersAccounts = accounts.length > 0 && !user && !secret && !messages.some(({ own }) => own);
  return html`
    <div class="frame ${user ? "signed-in" : ""} ${isBeside ? "roomy" : ""}" inert=${covered}>
      <${Header} />
      <div class="chat" inert=${covered}>
        <main onKeyDown=${typeIntoInput}>
          <${Connection} />
          ${user && html`<${GroupTabs} />`}
          ${user && html`<${WaysBack} toPlace=${Boolean(place) && !layout} />`}
          <div class="panes ${layout} ${place && address === place ? "in-place" : ""} ${user && isBeside ? "wide" : ""} ${task ? "with-task" : ""}">
            ${layout && !place && html`<${Overview} places=${html`<${FoldedPlaces} />`}><${LoadedSession} /><${OwnExamples} /><//>`}
            ${user && place && html`<${LoadedPlace} key="${generation} ${isThreads(place) ? "questions" : withoutSpot(place)}" address=${place} isShown=${Boolean(layout)} />`}
            ${user && html`<${LoadedTask} id=${task} isLikely=${address !== OVERVIEW} />`}
            ${layout === "beside" && html`<${ChatHeader} />`}
            <${History} key=${owner} shownTask=${task} covered=${covered || layout === "behind"} onOpen=${openFromMessage}>
              ${offersAccounts && html`<${AccountsCard} />`}
            <//>
            <div class="below">
              <${LinkCard} />
              <${Notice} />
              <${UndoOffer} />
              ${!taskHasInput && html`<${Composer} label=${hasOtherField ? _("Message to Homeroom") : _("Message")} teaches />`}
            </div>
          </div>
        </main>
      </div>
      ${user && html`<${BottomBar} />`}
    </div>
    ${subject && html`<${Side} subject=${subject} opener=${opener} modal=${covered} />`}
    <${LoadedPoll} />
    <${BlockedProjector} />
    <${DropZone} />
    <${Announcements} />`;
}

/** @param {{toPlace: boolean}} props */
function WaysBack({ toPlace }) {
  const { place, title } = useStore(navigation);
  const { isOpen, owner } = useStore(entrance).bookmark;
  /** @type {(label: string, onClick: () => void) => unknown} */
  const way = (label, onClick) => html`
    <button type="button" class="way-back" onClick=${onClick}>${icon("previous")}<span key=${label}>${label}</span></button>`;
  return html`
    <div class="ways-back">
      ${isOpen && owner === chat.state.owner && way(_("Back to the desk"), returnToDesk)}
      ${toPlace && way(title ? _("Back to {place}", { place: title }) : _("Back"), () => go(place))}
    </div>`;
}

function ChatHeader() {
  return html`
    <div class="chat-header">
      <h2>${_("Chat")}</h2>
      <${IconButton} name="close" label=${_("Close the chat")} onClick=${() => go(navigation.state.place)} />
    </div>`;
}

function SigningOut() {
  return html`
    <main class="placeholder">
      <section class="card" role="alert">
        <h1>${_("Signing out…")}</h1>
        <p>${_("This needs a connection. If you cannot wait, delete this browser's cookies and close it.")}</p>
      </section>
    </main>`;
}

/** @type {string | undefined} */
let loadedVersion;

function Connection() {
  const { failure, pageVersion } = useStore(chat);
  const { isOwn } = useStore(device);
  loadedVersion ??= pageVersion;
  const hint = pageVersion !== loadedVersion && _("Homeroom was updated. Please reload this page.");
  const text =
    failure?.isOutage && !failure.retryAfter ? _("No connection. Trying again…") : (failure?.message ?? hint);
  // An app on the home screen has no toolbar with which to reload.
  const step = failure
    ? isOwn && html`<a href="?offline">${_("Read offline")}</a>`
    : html`<button type="button" onClick=${() => location.reload()}>${_("Reload")}</button>`;
  return html`<div role="status">${text && html`<p class="banner">${text}${step}</p>`}<${StorageWarning} /><${FailedActions} /><${LoadedWorks} /></div>`;
}

/** For screen readers. If the list were the live region, they would also read older messages as these load. */
function Announcements() {
  const [lines, setLines] = useState(/** @type {{text: string}[]} */ ([]));
  useChanges(chat, (before) => {
    const { news, generation, takenBack } = chat.state;
    if (news === before.news) return;
    const added = news
      .filter(({ task }) => !task?.isCancelled)
      .map(({ spans, files, place }) => ({
        text: place ? spans[0].text : [spokenText(spans), ...files.map(({ name }) => name)].join(" "),
      }));
    const keepsOld = generation === before.generation && takenBack === before.takenBack;
    setLines((old) => [...(keepsOld ? old : []), ...added].slice(-ANNOUNCED_MAX));
  });
  return html`<div class="visually-hidden" role="log">${lines.map((line) => html`<p key=${line}>${line.text}</p>`)}</div>`;
}

/** Safari lays its keyboard over the page, instead of making the page smaller. */
function stayAboveKeyboard() {
  const viewport = window.visualViewport;
  if (!viewport) return;
  const fit = () => {
    const isCovered = viewport.scale < 1.01 && viewport.height < document.documentElement.clientHeight - 1;
    document.body.style.height = isCovered ? `${viewport.height}px` : "";
    document.body.style.top = isCovered ? `${viewport.offsetTop}px` : "";
  };
  viewport.addEventListener("resize", fit);
  viewport.addEventListener("scroll", fit);
}

/** The bar makes room for a phone's keyboard. The focus alone does not tell: it stays when that is closed. */
function noticeKeyboard() {
  const viewport = window.visualViewport;
  if (!viewport) return;
  let full = { width: innerWidth, height: viewport.height };
  viewport.addEventListener("resize", () => {
    const height = viewport.height * viewport.scale;
    if (innerWidth !== full.width || height > full.height) full = { width: innerWidth, height };
    const isOpen = isTouch() && full.height - height > KEYBOARD_PIXELS_MIN;
    document.documentElement.classList.toggle("with-keyboard", isOpen);
  });
}

ignoreDoublePresses();
keepUnsent();
keepSignOut();
followDevice();
followDocuments();
followAddress();
followRecipient();
followNotices();
followDesk();
followOverview();
followPolls();
followDemo();
noteFirstStep();
begin();
keepFocus();
stayAboveKeyboard();
noticeKeyboard();
addEventListener("online", reconnect);
addEventListener("offline", reconnect);
document.addEventListener("visibilitychange", () => document.hidden || reconnect());
render(html`<${App} />`, document.body);
void follow();
