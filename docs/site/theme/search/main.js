// Replaces the search script of MkDocs, whose web worker does not start in a page that is opened as a file.
(() => {
  const results = document.getElementById('mkdocs-search-results');
  const input = document.getElementById('mkdocs-search-query');
  if (!results || !input) return;

  const load = name => new Promise(onload =>
    document.head.append(Object.assign(document.createElement('script'), {src: `${base_url}/search/${name}`, onload})));

  const element = (tag, properties, ...children) => {
    const created = Object.assign(document.createElement(tag), properties);
    created.append(...children);
    return created;
  };

  const describe = section => {
    const title = section.title === section.page ? section.page : `${section.page}: ${section.title}`;
    return element('article', {},
      element('h3', {}, element('a', {href: `${base_url}/${section.location}`}, section.internal ? `${title} (internals)` : title)),
      element('p', {}, section.text.slice(0, 200)));
  };

  const matchedWords = match => Object.keys(match.matchData.metadata).length;

  Promise.all([load('lunr.js'), load('sections.js')]).then(() => {
    // A pasted error message contains characters that are operators in the query syntax of Lunr, so only its words count.
    lunr.tokenizer.separator = /\W+/;
    const index = lunr(function () {
      this.field('title', {boost: 3});
      this.field('page');
      this.field('text');
      SECTIONS.forEach((section, id) => this.add({...section, id}, {boost: section.internal ? 0.5 : 1}));
    });
    const search = () => {
      const words = lunr.tokenizer(input.value).filter(lunr.stopWordFilter);
      const found = words.length ? index.query(query => query.term(words)) : [];
      // The sort is stable, so the score decides among the sections that contain equally many of the words.
      found.sort((first, second) => matchedWords(second) - matchedWords(first));
      results.replaceChildren(...found.slice(0, 30).map(match => describe(SECTIONS[match.ref])));
      if (!found.length) results.append('No results found.');
    };
    input.value = new URLSearchParams(location.search).get('q') ?? '';
    input.addEventListener('input', search);
    search();
  });
})();
