// Chooses the component of an address.

import { DEVICE, GRADEBOOK, isEditor, isReview, isScans, isThreads, STUDENTS, sheetAt } from "../addresses";
import { LoadingText, lazy, type Waiting } from "../lazy";

type Props = { address: string; isShown: boolean };

function LoadingPane({ isShown, hasFailed }: Props & Waiting) {
  return (
    <div class="pane" inert={!isShown}>
      <LoadingText hasFailed={hasFailed} />
    </div>
  );
}

const Device = lazy<Props>(async () => (await import("../device/place")).Place, LoadingPane);
const Gradebook = lazy<Props>(async () => (await import("../grid/place")).Place, LoadingPane);
const Students = lazy<Props>(async () => (await import("../students/place")).Place, LoadingPane);
const Review = lazy<Props>(async () => (await import("../review/desk")).Place, LoadingPane);
const HandIn = lazy<Props>(async () => (await import("../hand_in/place")).Place, LoadingPane);
const Scans = lazy<Props>(async () => (await import("../scans/screen")).Place, LoadingPane);
const Threads = lazy<Props>(async () => (await import("../threads/place")).Place, LoadingPane);
const QuizEditor = lazy<Props>(async () => (await import("../quiz_editor/editor")).Place, LoadingPane);
const AnyPlace = lazy<Props>(async () => (await import("./place")).Place, LoadingPane);

export function PlaceAt(props: Props) {
  const { address } = props;
  if (address === DEVICE) return <Device {...props} />;
  if (address === GRADEBOOK) return <Gradebook {...props} />;
  if (address === STUDENTS) return <Students {...props} />;
  if (isReview(address)) return <Review {...props} />;
  if (sheetAt(address)) return <HandIn {...props} />;
  if (isScans(address)) return <Scans {...props} />;
  if (isThreads(address)) return <Threads {...props} />;
  return isEditor(address) ? <QuizEditor {...props} /> : <AnyPlace {...props} />;
}
