"""Comment at home on a question of a council above, and pass the comment on to it."""

import click

from folkmoot.cli.actions.federation.asked import find_asked
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.formatting import clean_text, short_id
from folkmoot.client.anchors import name_subject
from folkmoot.errors import Refused
from folkmoot.views.schemas.asked import AskedItem

pass_option = click.option(
    "--pass",
    "passes",
    is_flag=True,
    help="Also tell the federation that asks, as a member of your council and without your name. Its other councils may read it too.",
)


def pick_question_to_pass(signer: Signer, query: str, words: str) -> AskedItem:
    """Return the question from above that `query` names. Raise `Refused` if these words cannot be passed on to it."""
    from folkmoot_protocol.council.operations.talks import MAX_ARGUMENT_LENGTH

    question = find_asked(signer.client, signer.council.council, query)
    if question is None:
        raise Refused(
            "id-unknown",
            f"--pass needs a proposal or a vote of a council above {signer.council.name}, but none was found for {query!r}.",
        )
    if not question.can_pass:
        raise Refused(
            "pass-rules",
            f"Arguments only travel once all councils from {signer.council.name} to {question.council_name} use the rules folkmoot/7 or later. Leave out --pass to tell your own council.",
        )
    if len(words) > MAX_ARGUMENT_LENGTH:
        raise Refused(
            "pass-size",
            f"This is too long to pass on: it has {len(words)} characters, and the limit is {MAX_ARGUMENT_LENGTH}.",
        )
    return question


def pass_comment(signer: Signer, question: AskedItem, comment: str, words: str) -> list[str]:
    """Sign the pass of the signer's comment, and return the lines that say who will read it."""
    signer.sign("talk.pass", **name_subject(question), source=comment, text=words)
    return [
        clean_text(
            f"Your counting computer will pass this on to {question.council_name}, from 'A member of {signer.council.name}'."
        ),
        clean_text(f"It goes to: {', '.join(question.readers)}. Communes there may read it too."),
        *(["Anyone else can read it too, because one of these is public."] if question.public else []),
        f"To take it back: moot erase {short_id(comment)}",
    ]
