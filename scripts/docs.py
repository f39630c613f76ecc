"""`python -m scripts.docs`: write the generated reference, check every link, and build the site in build/pages.

A test fails while the reference is out of date. To publish the site below a path, set SITE_BASE, such as /folkmoot/.
"""

import argparse
import sys
from pathlib import Path

from scripts import api
from scripts.command_reference import COMMANDS, command_reference
from scripts.error_reference import ERRORS, error_reference
from scripts.library_reference import LIBRARY, library_reference
from scripts.links import ROOT, find_broken_links, list_sources
from scripts.site import build_site

__all__ = ["build", "main"]


def build(folder: Path) -> None:
    """Replace `folder` with the site, or exit with a list of the broken links."""
    if broken := find_broken_links(list_sources()):
        sys.exit("\n".join(f"broken link: {line}" for line in broken))
    build_site(folder, {api.JSON: api.json_reference(for_site=True), ERRORS: error_reference(for_site=True)})


def main() -> None:
    """Write the reference and build the site."""
    parser = argparse.ArgumentParser(prog="make docs", description=__doc__)
    parser.add_argument("--no-site", action="store_true", help="only write the reference")
    arguments = parser.parse_args()
    COMMANDS.write_text(command_reference())
    ERRORS.write_text(error_reference())
    LIBRARY.write_text(library_reference())
    api.API.write_text(api.api_reference())
    api.JSON.write_text(api.json_reference())
    if not arguments.no_site:
        build(ROOT / "build" / "pages")
        print("The site is in build/pages. To read it, run this command and open http://127.0.0.1:8000/")
        print("  python3 -m http.server --bind 127.0.0.1 --directory build/pages")


if __name__ == "__main__":
    main()
