// Plays a video or a sound with the browser's own controls. The browser fetches the ranges that it needs.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { _ } from "../texts";
import { elementsOf } from "./elements";
import { keepPosition, lastPosition } from "./last_position";
import { Retry } from "./loading";
import { Transcript } from "./transcript";
import type { Element } from "./view";

type MediaEvent = { currentTarget: HTMLMediaElement };

/** A recording that was stopped so near its end starts again. */
const END_SECONDS = 2;

/** Starts at `second`, or else at the quoted passage, or else where it was stopped. */
export function Player({ root, second }: { root: Element; second?: number }) {
  const { kind, address, cues = [] } = root;
  const quoted = elementsOf(root).find((paragraph) => elementsOf(paragraph).length > 0);
  const [failure, setFailure] = useState("");
  /** In whole seconds. After a failure it goes on from here. */
  const [position, setPosition] = useState(second ?? quoted?.start);
  const Media = kind as "video"; // or "audio", which takes the same attributes
  const media = useRef<HTMLVideoElement>(null);
  const hasLoaded = useRef(false);
  useLayoutEffect(() => {
    if (media.current && cues.length > 0) showCaptions(media.current, cues);
  }, [failure]);

  function onLoadedMetadata({ currentTarget }: MediaEvent) {
    hasLoaded.current = true;
    const start = position ?? lastPosition(address, 0)?.second;
    if (start) currentTarget.currentTime = start;
  }

  function onTimeUpdate({ currentTarget: { currentTime, duration, readyState } }: MediaEvent) {
    const reached = Math.floor(currentTime);
    if (readyState === HTMLMediaElement.HAVE_NOTHING || reached === position) return;
    setPosition(reached);
    keepPosition(address, 0, { page: 1, share: 0, second: duration - reached > END_SECONDS ? reached : 0 });
  }

  function onError() {
    setFailure(
      hasLoaded.current
        ? _("The recording has stopped. Check your connection, or download the file.")
        : _("This browser cannot play the file. Download it to open it."),
    );
  }

  function playFrom(start: number) {
    setPosition(start);
    if (!media.current) return;
    media.current.currentTime = start;
    media.current.play().catch(() => {}); // a pause rejects it too, and onError reports a failure
  }

  return (
    <div class="recording">
      {failure ? (
        <div class="panel-status" role="alert">
          <p>{failure}</p>
          <Retry onRetry={() => setFailure("")} />
        </div>
      ) : (
        <Media
          class="player"
          ref={media}
          controls
          playsinline
          preload="metadata"
          src={address}
          onLoadedMetadata={onLoadedMetadata}
          onTimeUpdate={onTimeUpdate}
          onError={onError}
        />
      )}
      {root.children.length > 0 && <Transcript root={root} position={position} onPlay={playFrom} />}
    </div>
  );
}

function showCaptions(media: HTMLMediaElement, cues: NonNullable<Element["cues"]>) {
  const track = media.addTextTrack("captions", _("Captions"));
  for (const [startMs, endMs, text] of cues) {
    const escaped = text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
    track.addCue(new VTTCue(startMs / 1000, endMs / 1000, escaped));
  }
  track.mode = "showing";
}
