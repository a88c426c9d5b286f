"""Adapts the manual, which is written to be read in the repository, for MkDocs."""

import json
import logging
import os
import re
from pathlib import Path

from mkdocs.structure.files import File, Files

LOG = logging.getLogger("mkdocs.manual")
DOCS = Path(__file__).resolve().parent.parent
ROOT = DOCS.parent

BOOKS = {"Operator's manual": DOCS / "README.md", "Internals": DOCS / "internals.md"}
# These pages exist only because messages of released versions name them.
UNLISTED = {DOCS / "backups.md", DOCS / "operations.md"}

CODE_BLOCK = re.compile(r"(?ms)(^ *```.*?^ *```)")
LINK = re.compile(r"\[((?:[^\[\]]|\[\])*)\]\(([^)\s]+)\)")
LIST_ITEM = re.compile(r" *(- |\d+\. )")


def prose(page):
    return CODE_BLOCK.sub("", page.read_text(encoding="utf-8"))


def resolve(page, target):
    """Returns the file and the anchor to which a relative link points."""
    path, _, anchor = target.partition("#")
    return (page.parent / path).resolve() if path else page, anchor


def site_path(file):
    """Returns a file's path in the site. The suffix .txt makes a browser display a source file."""
    if DOCS in file.parents:
        return file.relative_to(DOCS).as_posix()
    return "source/" + file.relative_to(ROOT).as_posix() + ("" if file.suffix == ".md" else ".txt")


def anchor_of(heading, separator="-"):
    """Returns the anchor that GitHub generates, so that the same link works in both places."""
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", separator)


def chapters(index):
    """Yields each chapter of an index, with the titles and files of its pages."""
    for chapter in re.split(r"(?m)^## ", prose(index))[1:]:
        yield chapter.splitlines()[0], [(title, resolve(index, target)[0]) for title, target in LINK.findall(chapter)]


def on_config(config):
    config["mdx_configs"].setdefault("toc", {})["slugify"] = anchor_of
    config["nav"] = []
    for book, index in BOOKS.items():
        sections = [{name: [{title: site_path(file)} for title, file in pages]} for name, pages in chapters(index)]
        config["nav"].append({book: [{"Contents": site_path(index)}, *sections]})
    return config


def on_files(files, config):
    """Reports the pages that no index lists, and adds the linked files from outside docs."""
    listed = {file for index in BOOKS.values() for _, pages in chapters(index) for _, file in pages} | set(BOOKS.values())
    for page in sorted(set(DOCS.rglob("*.md")) - listed - UNLISTED):
        LOG.warning("%s is in no index. Add it to docs/README.md or docs/internals.md.", page.relative_to(ROOT))

    result = Files([file for file in files if not file.src_uri.startswith("site/")])
    linked = {resolve(page, target)[0] for page in listed if page.is_file() for _, target in LINK.findall(prose(page))}
    for source in sorted(file for file in linked if file.is_file() and DOCS not in file.parents):
        file = File(site_path(source), str(ROOT), config["site_dir"], config["use_directory_urls"])
        file.abs_src_path = str(source)
        result.append(file)
    return result


def on_page_markdown(markdown, page, **_):
    source = Path(page.file.abs_src_path)
    parts = CODE_BLOCK.split(markdown)
    parts[::2] = [LINK.sub(lambda link: site_link(source, link), part) for part in parts[::2]]
    return with_wide_lists("".join(parts))


def site_link(page, link):
    """Checks a link, including its anchor, which MkDocs ignores. A link to a directory becomes plain text."""
    label, target = link.groups()
    if "://" in target:
        return link[0]
    file, anchor = resolve(page, target)
    if not file.exists() or anchor and anchor not in map(anchor_of, re.findall(r"(?m)^#+ +(.+)$", prose(file))):
        LOG.warning("%s has a broken link: %s", page.relative_to(ROOT), target)
        return label
    if file.is_dir():
        return label
    path = os.path.relpath(site_path(file), os.path.dirname(site_path(page)) or ".")
    return f"[{label}]({path}{'#' + anchor if anchor else ''})"


def with_wide_lists(markdown):
    """Unlike GitHub, Python-Markdown needs four spaces inside a list item, and a blank line between an item's blocks."""
    lines, in_code, shift, after_block = [], False, 0, False
    for line in markdown.splitlines():
        indent = len(line) - len(line.lstrip())
        if not in_code:
            shift = 4 - indent if indent in (2, 3) else 2 if indent == 4 else 0
            if LIST_ITEM.match(line) and after_block:
                lines.append("")
                after_block = False
            elif line and lines and not lines[-1]:
                after_block = indent > 0
        if line.lstrip().startswith("```"):
            in_code = not in_code
        lines.append(" " * shift + line if line else "")
    return "\n".join(lines)


def on_post_build(config):
    """Writes the search index as a script, because a page that is opened as a file cannot fetch JSON."""
    search = Path(config["site_dir"], "search")
    sections = json.loads((search / "search_index.json").read_text(encoding="utf-8"))["docs"]
    internals = {BOOKS["Internals"], *(file for _, pages in chapters(BOOKS["Internals"]) for _, file in pages)}
    internal_pages = {site_path(file).replace("README.md", "index.md").replace(".md", ".html") for file in internals}
    titles = {section["location"]: section["title"] for section in sections}
    entries = []
    for section in sections:
        page, _, anchor = section["location"].partition("#")
        if anchor:  # An entry without an anchor repeats the text of all sections of its page.
            entries.append({**section, "page": titles[page], "internal": page in internal_pages})
    (search / "sections.js").write_text(f"const SECTIONS = {json.dumps(entries)};\n", encoding="utf-8")
