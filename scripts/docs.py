"""`python -m scripts.docs`: write the generated reference, check every link, and build the site in build/pages.

A test fails while the reference is out of date. To publish the site below a path, set SITE_BASE, such as /folkmoot/.
"""

import argparse
import sys
from pathlib import Path

from scripts import api
from scripts.audit_reference import AUDIT, audit_reference
from scripts.charter_reference import CHARTER, charter_reference
from scripts.command_reference import command_reference
from scripts.error_reference import error_reference
from scripts.figures.documents import fill_figures
from scripts.library_reference import LIBRARY, library_reference
from scripts.links import ROOT, find_broken_links, find_missing_pages, list_code_files, list_sources
from scripts.protection_reference import PROTECTIONS, protection_reference
from scripts.reference_pages import write_pages
from scripts.site import build_site

__all__ = ["build", "main"]


def build(folder: Path) -> None:
    """Replace `folder` with the site, or exit with a list of the broken links."""
    if broken := find_broken_links(list_sources()) + find_missing_pages(list_code_files()):
        sys.exit("\n".join(f"broken link: {line}" for line in broken))
    build_site(folder)


def main() -> None:
    """Write the reference and build the site."""
    parser = argparse.ArgumentParser(prog="make docs", description=__doc__)
    parser.add_argument("--no-site", action="store_true", help="only write the reference")
    arguments = parser.parse_args()
    write_pages(command_reference() | error_reference() | api.api_reference() | api.json_reference())
    LIBRARY.write_text(library_reference())
    CHARTER.write_text(charter_reference(), "utf-8")
    PROTECTIONS.write_text(protection_reference())
    AUDIT.write_text(audit_reference(), "utf-8")
    for path, text in fill_figures().items():
        path.write_text(text, "utf-8")
    if not arguments.no_site:
        build(ROOT / "build" / "pages")
        print("The site is in build/pages. To read it, run this command and open http://127.0.0.1:8000/")
        print("  python3 -m http.server --bind 127.0.0.1 --directory build/pages")


if __name__ == "__main__":
    main()
