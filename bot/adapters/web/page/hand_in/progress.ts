// What a student reads between the press of Hand in and the receipt.

import { useEffect, useState } from "preact/hooks";
import { _ } from "../texts";

const USUAL_MS = 4000;

/** Nodes without a majority fail a write only after half a minute, and the student needs a reason sooner. */
export function useHandingIn(isUnderWay: boolean) {
  const [isSlow, setSlow] = useState(false);
  useEffect(() => {
    setSlow(false);
    const timer = isUnderWay ? setTimeout(() => setSlow(true), USUAL_MS) : undefined;
    return () => clearTimeout(timer);
  }, [isUnderWay]);
  return isSlow ? _("The course's server is not answering yet. This page keeps trying.") : _("Handing in…");
}
