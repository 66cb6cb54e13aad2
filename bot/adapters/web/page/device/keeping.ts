// Keeps the offline store current while the page is open on the user's own device.

import { query } from "../actions";
import { kept, RequestError } from "../api";
import { chat } from "../chat";
import { overview } from "../overview";
import { Store } from "../store";
import { _ } from "../texts";
import { zones } from "../times";
import { download } from "./download";
import { claimDevice, device } from "./own";
import {
  deleteUnlisted,
  forgetMaterial,
  keptMaterial,
  keptMaterials,
  keptResponse,
  noteMaterial,
  storedSummary,
  storeSummary,
} from "./storage";

const RETRY_SECONDS = 15;

export const keeping = new Store({
  summary: storedSummary(),
  materials: keptMaterials(),
  /** The material that is being downloaded. */
  progress: { id: "", share: 0 },
  /** Why a material is not kept, by its id. */
  problems: {} as Record<string, string>,
});

/** The state of the course for which the summary was last read. */
let readFor = "";
let isReading = false;
let isDownloading = false;
let retryTimer = 0;

function showStored() {
  keeping.set({ summary: storedSummary(), materials: keptMaterials() });
}

function setProblem(id: string, problem: string) {
  keeping.set({ problems: { ...keeping.state.problems, [id]: problem } });
}

export async function keep(id: string) {
  setProblem(id, "");
  try {
    await claimDevice(true);
    void navigator.storage?.persist?.();
    const [material] = (await query("offline_summary", { materialIds: [id] })).materials;
    if (!material) throw new Error(_("Only materials of the current term can be kept."));
    noteMaterial({ ...material, bytes: 0, isWhole: false });
  } catch (error) {
    setProblem(id, (error as Error).message);
  }
  showStored();
  void downloadMissing();
}

export async function remove(id: string) {
  forgetMaterial(id);
  await deleteUnlisted();
  showStored();
}

function retryLater() {
  clearTimeout(retryTimer);
  retryTimer = setTimeout(readAgain, RETRY_SECONDS * 1000 * (1 + Math.random()));
}

function readAgain() {
  readFor = "";
  void update();
}

/** It follows the overview, so it shares that one's pauses, and a hidden page reads nothing. */
async function update() {
  const { screen } = overview.state;
  const { course, language, owner, failure } = chat.state;
  if (!device.state.isOwn || !screen || failure) readFor = "";
  else if (!isReading) {
    const state = [
      owner,
      language,
      zones.state.own,
      screen.revisions.work,
      screen.revisions.materials,
    ].join();
    if (state === readFor) return;
    readFor = state;
    isReading = true;
    await readSummary({ course, language, owner }).catch(retryLater);
    isReading = false;
    void update();
  }
}

async function readSummary(session: { course: string; language: string; owner: string }) {
  const materialIds = keptMaterials().map(({ id }) => id);
  const { materials, ...summary } = await query("offline_summary", { materialIds });
  for (const stored of keptMaterials().filter(({ id }) => materialIds.includes(id))) {
    const current = materials.find(({ id }) => id === stored.id);
    if (!current) forgetMaterial(stored.id);
    else
      noteMaterial({ ...stored, ...current, isWhole: stored.isWhole && stored.version === current.version });
  }
  storeSummary({ ...summary, ...session, savedAt: Date.now() });
  await deleteUnlisted();
  showStored();
  void downloadMissing();
}

/** Downloads one material at a time, since the server takes a user's requests in turn. */
async function downloadMissing() {
  const material = keptMaterials().find(({ isWhole }) => !isWhole);
  if (isDownloading || !material) return;
  const { id } = material;
  isDownloading = true;
  try {
    const bytes = await download(material, (share) => keeping.set({ progress: { id, share } }));
    if (bytes) noteMaterial({ ...material, bytes, isWhole: true });
  } catch (error) {
    const isOfServer = error instanceof RequestError;
    if (isOfServer && (error.isOutage || error.retryAfter || error.status === 401)) return retryLater();
    if (keptMaterial(id)?.version === material.version) {
      const reason = isOfServer
        ? error.message
        : _("This device has no space left. Remove another material.");
      setProblem(id, _("{title} is not kept offline. {reason}", { title: material.title, reason }));
      await remove(id);
    }
  } finally {
    isDownloading = false;
    keeping.set({ progress: { id: "", share: 0 } });
    showStored();
  }
  void downloadMissing();
}

kept.response = keptResponse;
device.subscribe((before) => {
  if (device.state.user !== before.user) keeping.set({ problems: {} });
  showStored();
});
addEventListener("storage", showStored);
for (const store of [device, overview, chat]) store.subscribe(update);
void update();
