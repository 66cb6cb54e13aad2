// Corrections of pages. A page of the exam keeps its position in a paper, so one that leaves makes a gap.

import type { PageChoice, Paper } from "../action_types";
import type { Exam } from "./exam";

type Pages = (PageChoice | null)[];

const pagesOf = ({ id, pages }: Paper): Pages =>
  pages.map(({ scan }, index) => (scan ? { paper: id, index } : null));

const placed = (page: PageChoice | null): PageChoice | null => page && { ...page, isPlaced: true };

const asScanned = (paper: Paper): PageChoice[] =>
  pagesOf(paper)
    .flatMap((page) => placed(page) ?? [])
    .sort((a, b) => paper.pages[a.index].scan - paper.pages[b.index].scan);

export class Correction {
  exam;
  paper;
  size;

  constructor(exam: Exam, paper: Paper) {
    this.exam = exam;
    this.paper = paper;
    this.size = exam.examPages(paper);
  }

  accept() {
    return this.#save([[this.paper, pagesOf(this.paper)]], true);
  }

  turn(index: number, turns: number): Promise<unknown> {
    const pages = pagesOf(this.paper);
    pages[index] = placed({ paper: this.paper.id, index, turns });
    return this.#save([[this.paper, pages]]);
  }

  swap(index: number, other: number): Promise<unknown> {
    const pages = pagesOf(this.paper);
    [pages[index], pages[other]] = [placed(pages[other]), placed(pages[index])];
    return this.#save([[this.paper, pages]]);
  }

  delete(indexes: number[]) {
    return this.#save([[this.paper, this.#without(indexes)]]);
  }

  /**
   * Each page fills its gap in the target, or else comes last.
   * @param target a new paper by default
   */
  move(indexes: number[], target?: Paper) {
    const pages = target ? pagesOf(target) : Array(this.size).fill(null);
    for (const index of indexes.filter((each) => this.paper.pages[each].scan)) {
      const own = (this.paper.pages[index].examPage || index + 1) - 1;
      const gap = pages[own] === null ? own : pages.indexOf(null);
      pages[gap < 0 ? pages.length : gap] = placed({ paper: this.paper.id, index });
    }
    return this.#save([
      [this.paper, this.#without(indexes)],
      [target, pages],
    ]);
  }

  /** The papers that `splitAgain` can change: up to the next one with a student. */
  get following() {
    const later = this.exam.papers.slice(this.exam.numberOf(this.paper));
    const end = later.findIndex(({ student, stackId }) => student || stackId !== this.paper.stackId);
    return end < 0 ? later : later.slice(0, end);
  }

  /**
   * For pages that all look alike: begins a paper here, and counts off the following ones until they fit again.
   * After each step, every page is in one paper.
   */
  async splitAgain(index: number) {
    const { exam, following, paper, size } = this;
    const known = new Set(exam.papers.map(({ id }) => id));
    const tail = asScanned(paper).filter((each) => paper.pages[each.index].scan >= paper.pages[index].scan);
    if (
      !(await this.#save([
        [paper, this.#without(tail.map((each) => each.index))],
        [undefined, tail],
      ]))
    )
      return false;
    let short = exam.papers.find(
      ({ id, pages }) => !known.has(id) && pages[0].scan === paper.pages[index].scan,
    );
    for (const next of following) {
      if (!short || asScanned(short).length >= size) break;
      const pages = [...asScanned(short), ...asScanned(next)];
      if (
        !(await this.#save([
          [short, pages.slice(0, size)],
          [next, pages.slice(size)],
        ]))
      )
        return false;
      short = exam.papers.find(({ id }) => id === next.id);
    }
    return true;
  }

  #without(indexes: number[]) {
    return pagesOf(this.paper).map((page, at) => (indexes.includes(at) ? null : page));
  }

  #save(changes: [Paper | undefined, Pages][], isChecked = false) {
    const papers = changes.map(([paper, all]) => {
      const length = this.exam.examPages(paper ?? this.paper);
      const pages = [
        ...Array.from({ length }, (_, at) => all[at] ?? null),
        ...all.slice(length).filter(Boolean),
      ];
      return { paper: paper?.id ?? "", sha256: paper?.file.sha256 ?? "", pages, isChecked };
    });
    return this.exam.write("arrange_papers", { papers });
  }
}
