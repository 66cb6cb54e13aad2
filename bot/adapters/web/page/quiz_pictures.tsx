// The pictures of a question.

import { useEffect, useState } from "preact/hooks";
import { _ } from "./texts";

export type Picture = { sha256: string; description: string; upload?: string };

const RETRY_MILLISECONDS = 4000;
const RETRIES_MAX = 30;

export function QuizPictures({ quiz, pictures }: { quiz: string; pictures: Picture[] }) {
  return pictures.map((picture, at) => (
    <QuizPicture
      key={at + picture.sha256 + picture.upload}
      quiz={quiz}
      picture={picture}
      number={pictures.length > 1 ? at + 1 : 0}
    />
  ));
}

/** It loads again after a failure, because a student whose time runs should not have to reload the page. */
export function QuizPicture({
  quiz,
  picture: { sha256, description, upload },
  number = 0,
}: {
  quiz: string;
  picture: Picture;
  number?: number;
}) {
  const [tries, setTries] = useState(0);
  const [failures, setFailures] = useState(0);
  useEffect(() => {
    if (!failures || upload || failures > RETRIES_MAX) return;
    const timer = setTimeout(() => setTries(failures), RETRY_MILLISECONDS);
    return () => clearTimeout(timer);
  }, [failures]);
  const url = upload
    ? `api/uploads/${upload}`
    : `api/view/download?${new URLSearchParams({ item: quiz, sha256 })}`;
  return (
    <figure class="quiz-picture">
      {failures > tries ? (
        <button type="button" class="button" onClick={() => setTries(failures)}>
          {_("Load the picture again")}
        </button>
      ) : (
        <a href={url} target="_blank" rel="noopener">
          <img
            src={url}
            alt={description || _("Picture for this question")}
            onError={() => setFailures(tries + 1)}
          />
        </a>
      )}
      {number > 0 && <figcaption>{_("Picture {number}", { number })}</figcaption>}
    </figure>
  );
}
