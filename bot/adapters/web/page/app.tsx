// The page's layout, and its start.

import { render } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { CHAT, isThreads, OVERVIEW, PROJECTOR, sheetAt, withoutSpot } from "./addresses";
import { BottomBar, FoldedPlaces, GroupTabs, Header } from "./bar";
import { chat, follow, reconnect } from "./chat";
import { Composer, DropZone } from "./composer";
import { AccountsCard, followDemo, OwnExamples } from "./demo";
import { entrance, followDesk, returnToDesk, showsDesk } from "./desk/entrance";
import { device } from "./device/own";
import { followDevice } from "./device/session";
import { ignoreDoublePresses } from "./double_presses";
import { FailedActions } from "./failed_actions";
import { keepFieldInView } from "./field_in_view";
import { focusChat, input, isTouch, keepFocus, typeIntoInput } from "./focus";
import { works } from "./hand_in/begun";
import { History } from "./history";
import { IconButton, icon } from "./icons";
import { FailureBanner, LoadingText, lazy, useImport } from "./lazy";
import { followAddress, go, navigation, shownTask } from "./navigation";
import { followNotices, Notice, UndoOffer } from "./notice";
import { isSignOut, outbox } from "./outbox";
import { followOverview, noteFirstStep, Overview, showsPlace } from "./overview";
import { PlaceAt } from "./places/routes";
import { current, followPolls } from "./poll/current";
import { BlockedProjector, ToProjector } from "./poll/window";
import { followRecipient } from "./recipient";
import { followDocuments, loadPanel, openFromMessage, Side, side } from "./side";
import { begin, LinkCard } from "./sign_in";
import { keepSignOut } from "./sign_out";
import { spokenText } from "./spans";
import { useChanges, useStore } from "./store";
import { askingTask } from "./tasks/steps";
import { _ } from "./texts";
import { keepUnsent, StorageWarning } from "./unsent";

const ANNOUNCED_MAX = 5;
const KEYBOARD_PIXELS_MIN = 150;

const loadTask = async () => (await import("./tasks/task")).Task;
const Task = lazy(loadTask, FailureBanner);
const Ballot = lazy(async () => (await import("./poll/ballot")).Ballot, FailureBanner);
const WorkBanners = lazy(async () => (await import("./hand_in/banners")).WorkBanners, FailureBanner);
/** Without its code, the session stays short. */
const ShortSession = lazy(
  async () => (await import("./device/short_session")).ShortSession,
  () => null,
);
const DeskScreen = lazy(
  async () => (await import("./desk/screen")).Screen,
  ({ hasFailed }) => (
    <main class="placeholder">
      <LoadingText hasFailed={hasFailed} />
    </main>
  ),
);

function App() {
  const { loaded, owner, user, accounts, messages, secret, generation, endsWithBrowser } = useStore(chat);
  const { subject, opener, isWide } = useStore(side);
  const { address, place, isBeside } = useStore(navigation);
  /** Where the messages are, if a place is shown. */
  const layout = showsPlace() ? (address === CHAT ? "beside" : "behind") : "";
  const task = shownTask();
  const { items } = useStore(outbox);
  useImport(loadTask, Boolean(user) && address !== OVERVIEW); // so that a task opens at once
  useLayoutEffect(() => {
    if (loaded && user && !isTouch() && document.activeElement === document.body) input()?.focus();
  }, [loaded]);
  if (!loaded)
    return (
      <main class="placeholder">
        <Connection />
      </main>
    );
  if (user && items.some(isSignOut) && items.some(({ status }) => status === "waiting"))
    return <SigningOut />;
  if (user && PROJECTOR.test(address)) return <ToProjector address={address} />;
  if (showsDesk())
    return (
      <>
        <Desk />
        <DropZone />
      </>
    );
  const covered = subject !== null && !isWide;
  // While the bot waits for a password, it would take any message for that.
  const taskHasInput = secret && askingTask()?.id === task;
  const hasOtherField = task || isThreads(address) || sheetAt(address);
  const offersAccounts = accounts.length > 0 && !user && !secret && !messages.some(({ own }) => own);
  return (
    <>
      <div class={`frame ${user ? "signed-in" : ""} ${isBeside ? "roomy" : ""}`} inert={covered}>
        <Header />
        <div class="chat" inert={covered}>
          <main onKeyDown={typeIntoInput}>
            <Connection />
            {user && <GroupTabs />}
            {user && <WaysBack toPlace={Boolean(place) && !layout} />}
            <div
              class={`panes ${layout} ${place && address === place ? "in-place" : ""} ${user && isBeside ? "wide" : ""} ${task ? "with-task" : ""}`}
            >
              {layout && !place && (
                <Overview places={<FoldedPlaces />}>
                  {endsWithBrowser && <ShortSession />}
                  <OwnExamples />
                </Overview>
              )}
              {user && place && (
                <PlaceAt
                  key={`${generation} ${isThreads(place) ? "questions" : withoutSpot(place)}`}
                  address={place}
                  isShown={Boolean(layout)}
                />
              )}
              {user && task && <Task key={task} id={task} />}
              {layout === "beside" && <ChatHeader />}
              <History
                key={owner}
                shownTask={task}
                covered={covered || layout === "behind"}
                onOpen={openFromMessage}
              >
                {offersAccounts && <AccountsCard />}
              </History>
              <div class="below">
                <LinkCard />
                <Notice />
                <UndoOffer />
                {!taskHasInput && (
                  <Composer label={hasOtherField ? _("Message to Homeroom") : _("Message")} teaches />
                )}
              </div>
            </div>
          </main>
        </div>
        {user && <BottomBar />}
      </div>
      {subject && <Side subject={subject} opener={opener} modal={covered} />}
      <Poll />
      <BlockedProjector />
      <DropZone />
      <Announcements />
    </>
  );
}

function Desk() {
  useLayoutEffect(() => () => queueMicrotask(focusChat), []);
  return <DeskScreen />;
}

function Poll() {
  const { poll } = useStore(current);
  return poll && <Ballot key={poll.id} poll={poll} />;
}

function WaysBack({ toPlace }: { toPlace: boolean }) {
  const { place, title } = useStore(navigation);
  const { isOpen, owner } = useStore(entrance).bookmark;
  const way = (label: string, onClick: () => void) => (
    <button type="button" class="way-back" onClick={onClick}>
      {icon("previous")}
      <span key={label}>{label}</span>
    </button>
  );
  return (
    <div class="ways-back">
      {isOpen && owner === chat.state.owner && way(_("Back to the desk"), returnToDesk)}
      {toPlace && way(title ? _("Back to {place}", { place: title }) : _("Back"), () => go(place))}
    </div>
  );
}

function ChatHeader() {
  return (
    <div class="chat-header">
      <h2>{_("Chat")}</h2>
      <IconButton name="close" label={_("Close the chat")} onClick={() => go(navigation.state.place)} />
    </div>
  );
}

function SigningOut() {
  return (
    <main class="placeholder">
      <section class="card" role="alert">
        <h1>{_("Signing out…")}</h1>
        <p>{_("This needs a connection. If you cannot wait, delete this browser's cookies and close it.")}</p>
      </section>
    </main>
  );
}

let loadedVersion: string | undefined;

function Connection() {
  const { failure, pageVersion } = useStore(chat);
  const { isOwn } = useStore(device);
  const hasWorks = useStore(works).items.length > 0;
  loadedVersion ??= pageVersion;
  const hint = pageVersion !== loadedVersion && _("Homeroom was updated. Please reload this page.");
  const text =
    failure?.isOutage && !failure.retryAfter ? _("No connection. Trying again…") : (failure?.message ?? hint);
  // An app on the home screen has no toolbar with which to reload.
  const step = failure ? (
    isOwn && <a href="?offline">{_("Read offline")}</a>
  ) : (
    <button type="button" onClick={() => location.reload()}>
      {_("Reload")}
    </button>
  );
  return (
    <div role="status">
      {text && (
        <p class="banner">
          {text}
          {step}
        </p>
      )}
      <StorageWarning />
      <FailedActions />
      {hasWorks && <WorkBanners />}
    </div>
  );
}

/** For screen readers. If the list were the live region, they would also read older messages as these load. */
function Announcements() {
  const [lines, setLines] = useState<{ text: string }[]>([]);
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
  return (
    <div class="visually-hidden" role="log">
      {lines.map((line) => (
        <p key={line}>{line.text}</p>
      ))}
    </div>
  );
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

// For a link to a material, the viewer loads while the session and the place do. The place reports a failure.
if (location.hash.startsWith("#materials/")) loadPanel().catch(() => {});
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
keepFieldInView();
stayAboveKeyboard();
noticeKeyboard();
addEventListener("online", reconnect);
addEventListener("offline", reconnect);
document.addEventListener("visibilitychange", () => document.hidden || reconnect());
render(<App />, document.body);
void follow();
if (document.documentElement.dataset.telegram) void import("./telegram/inside");
