// The place "This device": the app on the home screen, notifications, and what is kept for offline use.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { PageHeader } from "../components/header";
import { isTouch, isWriting } from "../focus";
import { IconButton } from "../icons";
import { navigation } from "../navigation";
import { useStore } from "../store";
import { _ } from "../texts";
import { keptWords } from "./keep_button";
import { keeping, remove } from "./keeping";
import { Notifications } from "./notifications";
import { canKeep, claimDevice, clearDevice, device, isInstalled, storeChoice } from "./own";
import "./device.css";

export function Place({ isShown }: { address: string; isShown: boolean }) {
  const heading = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    navigation.set({ title: _("This device") });
    if (!isWriting()) heading.current?.focus();
  }, []);
  const unable = _(
    "The app and offline reading need an https address, and a browser window that is not private or inside another app.",
  );
  return (
    <section id="device" class="pane device" tabindex={0} inert={!isShown} aria-label={_("This device")}>
      <div ref={heading} tabindex={-1}>
        <PageHeader title={_("This device")} />
      </div>
      {canKeep() ? (
        <HomeScreen />
      ) : (
        <section>
          <p>{unable}</p>
        </section>
      )}
      <Notifications />
      {canKeep() && <Offline />}
    </section>
  );
}

function HomeScreen() {
  const { offer } = useStore(device);
  const button = (label: string, onClick: () => void) => (
    <div class="buttons">
      <button type="button" class="button" onClick={onClick}>
        {label}
      </button>
    </div>
  );

  function install() {
    void offer?.prompt?.();
    device.set({ offer: null });
  }

  function content() {
    // An app has no toolbar.
    if (isInstalled())
      return (
        <>
          <p>{_("You are using the app.")}</p>
          {button(_("Reload"), () => location.reload())}
        </>
      );
    if (offer) return button(_("Install the app"), install);
    // Only WebKit has this property.
    if ("standalone" in navigator && isTouch())
      return (
        <p>
          {_(
            "Tap Share, then “Add to Home Screen”. Continue in the app, since it does not share Safari's storage.",
          )}
        </p>
      );
    return <p>{_("Open the browser's menu, and choose “Install” or “Add to Home screen”.")}</p>;
  }

  return (
    <section>
      <h3>{_("App on the home screen")}</h3>
      {content()}
    </section>
  );
}

function Offline() {
  const { isOwn } = useStore(device);
  const { summary, materials, problems } = useStore(keeping);
  const [failure, setFailure] = useState("");
  const [isBusy, setBusy] = useState(false);

  async function toggle() {
    if (isBusy) return;
    setBusy(true);
    setFailure("");
    if (isOwn) await clearDevice().then(() => storeChoice(false));
    else await claimDevice().catch((error) => setFailure(error.message));
    setBusy(false);
  }

  const stored = summary
    ? _("Your deadlines are kept, as of {time}.", { time: summary.seen })
    : _("Loading…");
  const rows = materials.map((material) => (
    <li class="row" key={material.id}>
      <div class="row-text">
        <div class="row-title">
          <a href={`#materials/${material.id}`}>{material.title}</a>
        </div>
        <div class="row-details">{keptWords(material)}</div>
      </div>
      <IconButton
        name="close"
        label={_("Remove {name}", { name: material.title })}
        onClick={() => remove(material.id)}
      />
    </li>
  ));
  return (
    <section>
      <h3>{_("Offline reading")}</h3>
      <p role="status">
        {isOwn || isBusy
          ? stored
          : _("This device keeps no deadlines or materials. Leave it so on a shared computer.")}
      </p>
      {rows.length > 0 && (
        <div class="listing">
          <ul>{rows}</ul>
        </div>
      )}
      <p class="quiet-text">
        {_("To keep a material, open it and choose “Keep offline”. Signing out removes everything.")}
      </p>
      {[failure, ...Object.values(problems)].map(
        (text) =>
          text && (
            <p class="problem" role="alert">
              {text}
            </p>
          ),
      )}
      <div class="buttons">
        {summary && (
          <a class="button" href="?offline">
            {_("Read offline")}
          </a>
        )}
        <button
          key="toggle"
          type="button"
          class={`button ${isOwn ? "dangerous" : ""}`}
          aria-disabled={isBusy}
          onClick={toggle}
        >
          {isOwn ? _("Remove all and stop notifications") : _("Keep my deadlines here")}
        </button>
      </div>
    </section>
  );
}
