"""The option `--seal` of the commands that check a file."""

from collections.abc import Iterable

import click

seal_option = click.option(
    "--seal",
    "seal_texts",
    multiple=True,
    metavar="SEAL",
    help="The council's seal, which shows that the file is from this council. A commune's is on its invitations, minutes and public page. A federation's is on the question's page. Do not take it from the person who gave you the file. Separate several seals with commas.",
)


def read_seals(texts: Iterable[str]) -> frozenset[str]:
    """Return all seals in the values of `--seal`. Raise `Refused` if one is mistyped."""
    from folkmoot.formats.documents.proof_limits import parse_seals

    return frozenset(seal for text in texts for seal in parse_seals(text))
