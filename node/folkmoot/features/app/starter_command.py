"""`moot app example` and `moot app types`: print files that help to write an app, an HTML file attached to a proposal.

They are example apps, and the TypeScript types of `/moot.js`, the script through which an app talks to Folkmoot.
"""

from pathlib import Path
from typing import Final

import click

from folkmoot.cli.terminal.formatting import print_data

_FOLDER: Final = Path(__file__).parent
EXAMPLES: Final = {path.stem: path for path in sorted((_FOLDER / "examples").glob("*.html"))}
"""Complete apps to read and to change, by name."""


@click.command("example")
@click.argument("name", type=click.Choice(list(EXAMPLES)))
def example(name: str) -> None:
    """Print an example app that you can read and change.

    To save the example in a file:

    \b
      moot app example cakes > cakes.html

    There are five examples:

    \b
      cakes      Who brings what.
      lot        An order of names that follows from public numbers, such as a lottery's.
      shopping   What is needed, and who has bought it.
      tools      Things that members lend each other, with pictures.
      weeks      Who does a task in each of the next eight weeks.
    """
    print_data(EXAMPLES[name].read_text("utf-8"))


@click.command("types")
def types() -> None:
    """Print the TypeScript type definitions for writing apps.

    The types describe /moot.js, the script through which an app talks to Folkmoot. To save the types in a file:

    \b
      moot app types > moot.d.ts
    """
    print_data((_FOLDER / "sandbox" / "moot.d.ts").read_text("utf-8"))
