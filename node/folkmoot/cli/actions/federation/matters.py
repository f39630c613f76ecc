"""Choose and print matters: the subjects on which member councils let their parent council decide."""

from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.formatting import clean_text, one_line, print_lines
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.client import Client
from folkmoot.formats.parsing.matters import select_matter
from folkmoot.views.schemas.endorsements import MattersAnswer


def get_matters(client: Client, council: str) -> MattersAnswer:
    """Return the subjects on which a council lets its parent councils decide, and those on which it decides for others.

    council: its id as text.
    """

    return client.get(f"/v1/councils/{council}/matters", MattersAnswer)


def pick_matter(signer: Signer, query: str) -> str:
    """Return the matter that the user typed as `query`: a subject that member councils have delegated to this one.

    Raise `Refused` if no council has delegated it, since a text about it would bind no council.
    """
    delegated = [row.matter for row in get_matters(signer.client, signer.council.council).here]
    return select_matter(query, delegated, signer.council.name)


def show_matters(name: str, answer: MattersAnswer) -> None:
    """Print on which subjects a council lets its parent councils decide, and on which it decides for its members.

    name: the council's name. Its members are councils too.
    """

    for handed in answer.handed:
        pending_note = "" if handed.heard is not False else ", which has not received this yet"
        print_lines(
            f"{clean_text(name)} has handed up to {clean_text(handed.parent_name)}{pending_note}: {one_line(handed.matter)}"
        )
    for row in answer.here:
        print_lines(
            f"Handed up to {clean_text(name)}: {one_line(row.matter)}, by {', '.join(map(clean_text, row.councils))}"
        )
    if not answer.handed and not answer.here:
        print_lines(f"{clean_text(name)} has not handed up any matters, and none have been handed up to it.")
    if answer.councils:
        print_lines(
            use_page_terms(
                f"If {clean_text(name)} adopts a text without naming a matter, it applies to all member councils: {', '.join(map(clean_text, answer.councils))}."
            )
        )
