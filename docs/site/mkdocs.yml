# Run ./build. The sidebar comes from ../README.md and ../internals.md; see hooks.py.
site_name: Regent
docs_dir: ..
site_dir: ../../target/manual
# Links must name the HTML files, so that the site works without a web server.
use_directory_urls: false
theme:
  name: readthedocs
  custom_dir: theme
  # The theme would load the highlighter from the internet.
  highlightjs: false
  navigation_depth: 3
extra_css: [manual.css]
hooks: [hooks.py]
markdown_extensions:
  - toc: {permalink: "#"}
  - pymdownx.escapeall: {hardbreak: true}
  - pymdownx.highlight: {use_pygments: false}
  - pymdownx.superfences
  - pymdownx.tasklist
