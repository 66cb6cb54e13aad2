// Appended to Zensical's search worker, which finds only sections that have every word of a query.
// If there is none, this leaves out as few words as possible, and keeps the most specific ones.
{
  const [SETUP, QUERY] = [0, 2];
  const WORDS_MAX = 6;
  const [handle, post] = [self.onmessage, self.postMessage];
  let separator;

  const countResults = (query) => {
    let count = 0;
    self.postMessage = (reply) => {
      count = reply.data.pagination.total;
    };
    handle({ data: { type: QUERY, data: structuredClone(query) } }); // it replies synchronously
    self.postMessage = post;
    return count;
  };

  const shortenInput = (query) => {
    const words = `${query.input} `.split(separator).filter(Boolean).slice(0, WORDS_MAX);
    const subsets = words.reduce((sets, word) => sets.flatMap((set) => [[...set, word], set]), [[]]);
    for (let size = words.length; size > 0; size--) {
      const [best] = subsets
        .filter((set) => set.length === size)
        .map((set) => set.join(" "))
        .map((input) => ({ input, count: countResults({ ...query, input }) }))
        .filter(({ count }) => count > 0)
        .sort((a, b) => a.count - b.count);
      if (best) return best.input;
    }
    return query.input;
  };

  self.onmessage = (event) => {
    const { type, data } = event.data;
    if (type === SETUP) separator = new RegExp(data.config.separator, "u");
    const isNewText = type === QUERY && typeof data.input === "string" && !data.page;
    if (isNewText && countResults(data) === 0) data.input = shortenInput(data);
    handle(event);
  };
}
