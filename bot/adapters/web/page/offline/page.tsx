// The page that the service worker shows without a connection: the deadlines and the kept materials.
// It has no key to unsent work, and leaves that to the ordinary page.

import { render } from "preact";
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { exchange, kept } from "../api";
import { copies, deleteCopies } from "../closed_tabs";
import { clearDevice, device, storedChoice } from "../device/own";
import { type Kept, keptMaterials, keptResponse, type Summary, storedSummary } from "../device/storage";
import { IconButton, icon } from "../icons";
import { noteSignOut } from "../sign_out";
import { Store, useStore } from "../store";
import { _, setLanguage } from "../texts";

const PROBE_SECONDS = 5;
/** A session ends after so long without a visit. */
const KEPT_MS_MAX = 30 * 86_400_000;

const page = new Store({
  isReachable: false,
  isSigningOut: false,
  viewer: null as typeof import("../viewer/panel") | "failed" | null,
});

/** The kept material that the address names. */
function openMaterial() {
  const [place, id] = location.hash.split("/");
  return place === "#materials" ? keptMaterials().find((material) => material.id === id) : undefined;
}

function open(id: string) {
  history.pushState({ followsList: true }, "", `#materials/${id}`);
  page.set({});
}

function close() {
  if (history.state?.followsList) return history.back();
  history.replaceState(null, "", location.pathname + location.search);
  page.set({});
}

/** Keeps the place and its task. */
function openCourse() {
  history.replaceState(history.state, "", `?online${location.hash}`);
  location.reload();
}

async function signOut({ owner }: Summary) {
  const question = _("Signing out deletes the text and files that you have not sent. Sign out anyway?");
  if (copies().length > 0 && !confirm(question)) return;
  noteSignOut(owner);
  deleteCopies(() => true);
  await clearDevice();
  page.set({ isSigningOut: true });
}

function Page() {
  const { isReachable, isSigningOut } = useStore(page);
  const [summary, material] = [storedSummary(), openMaterial()];
  const title = summary?.course || "Homeroom";
  const nothing = isSigningOut
    ? _("Everything is removed from this device. The sign-out is completed when the course next opens here.")
    : _(
        "This device keeps no deadlines or materials. With a connection, choose “App and notifications” in the menu with your name.",
      );
  return (
    <>
      <div class="chat" inert={Boolean(material)}>
        <header class="header">
          <div class="titles">
            <h1>{title}</h1>
            <p>{_("Offline reading")}</p>
          </div>
          {summary && <IconButton name="signOut" label={_("Sign out")} onClick={() => signOut(summary)} />}
        </header>
        <main>
          <div role="status">
            <p class="banner">
              {isReachable ? _("You are online.") : _("No connection. Trying again…")}
              {isReachable && (
                <button type="button" onClick={openCourse}>
                  {_("Open the course")}
                </button>
              )}
            </p>
            {copies().length > 0 && (
              <p class="banner">
                {_("You have unsent work. It waits until you open the course with a connection.")}
              </p>
            )}
          </div>
          <div id="offline" class="pane device" tabindex={0} role="group" aria-label={_("Offline reading")}>
            {summary ? (
              <>
                <Deadlines summary={summary} />
                <Materials />
              </>
            ) : (
              <p class="text">{nothing}</p>
            )}
          </div>
        </main>
      </div>
      {material && <Reading key={material.id} id={material.id} />}
    </>
  );
}

function Deadlines({ summary: { deadlines, seen } }: { summary: Summary }) {
  const rows = deadlines.map(({ title, words, due, isHandedIn }) => (
    <li class="row">
      <div class="row-text">
        <div class="row-title">{title}</div>
        <div class="row-details">{words}</div>
      </div>
      {isHandedIn && <span class="badge good">{_("Handed in")}</span>}
      {!isHandedIn && due < Date.now() && <span class="badge warning">{_("Date has passed")}</span>}
    </li>
  ));
  return (
    <>
      <h2>{_("Deadlines")}</h2>
      <p>{_("As last seen on {time}.", { time: seen })}</p>
      {rows.length > 0 ? (
        <div class="listing">
          <ul>{rows}</ul>
        </div>
      ) : (
        <p>{_("Nothing is left to do.")}</p>
      )}
    </>
  );
}

function Materials() {
  const row = ({ id, title, isWhole }: Kept) => (
    <li class="row opens" key={id}>
      <div class="row-text">
        <div class="row-title">
          <button type="button" class="row-target" onClick={() => open(id)}>
            {title}
          </button>
        </div>
      </div>
      {!isWhole && <span class="badge warning">{_("Partly downloaded")}</span>}
      {icon("next")}
    </li>
  );
  const rows = keptMaterials().map(row);
  const none = _("None are kept. With a connection, open a material and choose “Keep offline”.");
  return (
    <>
      <h2>{_("Materials")}</h2>
      {rows.length > 0 ? (
        <div class="listing">
          <ul>{rows}</ul>
        </div>
      ) : (
        <p>{none}</p>
      )}
    </>
  );
}

function Reading({ id }: { id: string }) {
  const { viewer } = useStore(page);
  const frame = useRef<HTMLDivElement>(null);
  const opener = useMemo(() => document.activeElement as HTMLElement | null, []);
  const subject = useMemo(
    () => ({ document: { item: id, version: "", quotes: [], position: 0, page: 0 } }),
    [],
  );
  useLayoutEffect(() => {
    if (!frame.current?.contains(document.activeElement)) frame.current?.focus();
    return () => queueMicrotask(() => opener?.focus());
  }, []);
  /** @param data of a link to another material */
  const follow = (data: string) => open(data.split(":")[1]);
  const content =
    viewer && viewer !== "failed" ? (
      <viewer.Panel subject={subject} screen={{ isWhole: true, setWhole: close }} onPress={follow} />
    ) : (
      <div class="placeholder">
        <p role="status">{viewer ? _("There is no connection to the server.") : _("Loading…")}</p>
        <button type="button" class="button" onClick={close}>
          {_("Close the document")}
        </button>
      </div>
    );
  return (
    <div class="side" ref={frame} tabindex={-1} role="dialog" aria-modal="true" aria-label={_("Document")}>
      {content}
    </div>
  );
}

/** Returns to the course after an outage, unless the user is reading. */
async function followConnection() {
  let hadOutage = location.search === "";
  for (;;) {
    if (!document.hidden) {
      const isReachable = await exchange("manifest.json").then(
        () => true,
        () => false,
      );
      hadOutage ||= !isReachable;
      page.set({ isReachable });
      if (isReachable && (hadOutage || page.state.isSigningOut) && !openMaterial()) return openCourse();
    }
    await new Promise((resolve) => {
      setTimeout(resolve, PROBE_SECONDS * 1000);
      window.ononline = resolve;
    });
  }
}

async function chooseLanguage() {
  const { body: texts } = await exchange("stored/texts.json");
  const wanted = [storedSummary()?.language ?? "", ...navigator.languages.map((tag) => tag.split("-")[0])];
  const language = wanted.find((tag) => tag in texts) ?? "en";
  setLanguage(language, texts[language]);
}

async function start() {
  await chooseLanguage().catch(() => {}); // the page is in English then
  if (Date.now() > (storedSummary()?.savedAt ?? Infinity) + KEPT_MS_MAX) await clearDevice();
  device.set(storedChoice());
  Object.assign(kept, { response: keptResponse, isOnlySource: true });
  for (const type of ["popstate", "storage"]) addEventListener(type, () => page.set({}));
  render(<Page />, document.body);
  void followConnection();
  // At once, because a new release may replace the stored files while this page is open.
  if (keptMaterials().length > 0)
    page.set({ viewer: await import("../viewer/panel").catch(() => "failed" as const) });
}

void start();
