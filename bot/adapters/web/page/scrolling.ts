// The scroll position of the messages. It follows new messages, but never past the start of a reply.

const NEAR_PIXELS = 24;
const MARGIN_PIXELS = 12;
/** Messages that arrive within this time are read as one reply. */
const REPLY_MILLISECONDS = 1500;

export class Scrolling {
  element: HTMLElement | null = null;
  #follows = true;
  /** The message whose start must stay in view. */
  #start: { id: string; time: number } | null = null;
  /** Messages in view, which keep their place. */
  #anchors: { element: HTMLElement; top: number }[] = [];
  #top = 0;
  #layout = "";

  get isAtEnd() {
    const { scrollHeight = 0, scrollTop = 0, clientHeight = 0 } = this.element ?? {};
    return scrollHeight - scrollTop - clientHeight < NEAR_PIXELS;
  }

  toEnd() {
    this.#follows = true;
    this.#start = null;
    this.#top = this.element?.scrollTop ?? 0;
  }

  /** Goes to a message, wherever the reader is. */
  show(id: number | string) {
    this.toEnd();
    this.arrived(id);
  }

  /** @param id of a new message */
  arrived(id: number | string) {
    const start = this.#start;
    const isSameReply = start && id !== "writing" && Date.now() - start.time < REPLY_MILLISECONDS;
    const isUnread = start && (document.hidden || isSameReply);
    if (!isUnread || start.id === "writing") this.#start = { id: String(id), time: Date.now() };
  }

  /** Call it when the element has scrolled, or its size or content has changed. */
  update() {
    const { element } = this;
    if (!element) return;
    // A change of the layout can move the position too. Only the reader's scrolling counts.
    const layout = `${element.scrollHeight} ${element.clientHeight}`;
    if (layout === this.#layout && Math.abs(element.scrollTop - this.#top) > 1) {
      this.#follows = this.isAtEnd;
      this.#start = null;
    }
    // Without messages, the demo's card is read from its top.
    if (this.#follows && element.querySelector(".message")) {
      const end = element.scrollHeight - element.clientHeight;
      const start = this.#start && this.#message(this.#start.id);
      const top = start ? Math.min(end, start.offsetTop - MARGIN_PIXELS) : end;
      if (Math.abs(element.scrollTop - top) >= 1) element.scrollTop = top;
      this.#follows = this.isAtEnd;
    } else if (!this.#follows) {
      const anchor = this.#anchors.find((candidate) => candidate.element.isConnected);
      const shift = anchor ? anchor.element.offsetTop - anchor.top : 0;
      if (shift) element.scrollTop += shift;
      this.#follows = this.isAtEnd;
      if (this.#follows) this.#start = null;
    }
    this.#top = element.scrollTop;
    this.#layout = layout;
    this.#anchors = this.#messages()
      .filter((message) => message.offsetTop + message.offsetHeight > this.#top)
      .slice(0, 3)
      .map((message) => ({ element: message, top: message.offsetTop }));
  }

  /** The id of the last message that begins above the lower edge. */
  lastInView() {
    const bottom = this.#top + (this.element?.clientHeight ?? 0) - NEAR_PIXELS;
    const ids = this.#messages().map(
      (message) => (message.offsetTop < bottom && Number(message.dataset.id)) || 0,
    );
    return Math.max(0, ...ids);
  }

  #messages() {
    return [...(this.element?.querySelectorAll(".message[data-id]") ?? [])] as HTMLElement[];
  }

  #message(id: string) {
    return this.#messages().find((message) => message.dataset.id === id);
  }
}
