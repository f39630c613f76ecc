"""`moot review`: ask questions about the texts that another council adopts, and answer such questions."""

from typing import Any

import click

from folkmoot.cli.actions.federation.reviews import (
    check_text_named,
    find_question,
    find_reviewing_council,
    find_subject,
    list_reviews,
    parse_review_text,
    pick_reviewed_council,
    show_reviews,
)
from folkmoot.cli.actions.motions.motions import propose_or_assent
from folkmoot.cli.actions.signing import connect_to_node, unlock_signer
from folkmoot.cli.terminal.common_options import in_council, moves_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import print_json, print_lines
from folkmoot.cli.terminal.selection import wait_for_options
from folkmoot.errors import Refused
from folkmoot_protocol.council.operations.reviews import Answer, Ask, Stay
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.ids import parse_operation_id as parse_operation


@click.group("review", short_help="Ask or answer questions about a federation's decisions.")
def command() -> None:
    """Ask or answer questions about a federation's decisions before they come into force.

    A federation can choose another council as its reviewer. For example, suppose that a federation called
    Valley wants a council called Civic as its reviewer. Valley's delegates then type `moot motion charter --reviewer
    Civic`. Civic has no vote in Valley, but it can do two things:

    \b
    - Civic can ask questions about a text, with `moot review ask`. The text
      cannot come into force until Valley has answered, with `moot review answer`.
    - Civic can request a second reading of a text, with `moot review reread`.
      Valley's communes then have to approve the text again. Civic can
      request this only once for each text.
    """


_parent_option = click.option(
    "--parent",
    metavar="COUNCIL",
    help="The name or id of the federation that the text belongs to. You need this option only if your council is the reviewer for more than one federation.",
)


@command.command("list", short_help="List the texts under review, with their questions and answers.")
@click.option("--all", "everything", is_flag=True, help="Also show texts that are already in force.")
@wait_for_options("questions are waiting for an answer")
@in_council
def list_(caller: CommandContext, everything: bool, wait_for: int | None, seconds: float | None) -> None:
    """List the texts under review, with their questions and answers.

    A federation can choose another council as its reviewer. The federation's texts are then under review until
    they come into force. You also see whether the reviewing council has requested a second reading.

    Without --council, the list covers all your councils.

    JSON:
        reviews: A list of ReviewAnswer objects.
    """

    reviews = list_reviews(connect_to_node(caller), caller.council, wait_for or 0, seconds)
    listed = [review for review in reviews if everything or review.state != "in force"]
    if caller.as_json:
        return print_json({"reviews": listed})
    if not listed:
        print_lines(
            "No texts are under review." + (" To see those in force: moot review list --all" if reviews else "")
        )
    show_reviews(listed)
    return None


@command.command("ask", short_help="Propose a question about a text that your council is reviewing.")
@click.argument("text")
@click.argument("question")
@_parent_option
@moves_in_council
def ask(caller: CommandContext, /, text: str, question: str, **params: Any) -> None:
    """Propose a question about a text that your council is reviewing.

    You can use this command if a federation has chosen your council to review its texts. For example:

    \b
      moot review ask "A bus" "Who pays for it?"

    The other members of your council agree by typing the same command. Once enough have agreed, the question is sent to
    the federation. The text then cannot come into force until the question has been answered.

    Arguments:
        TEXT: The title of a proposal in the federation, or the first characters of its id. For a change to the
            federation's charter, enter the word `charter`.
        QUESTION: The question that you propose.

    JSON: the MotionAnswer.
    """
    wording = parse_review_text(question, "the question")
    signer = unlock_signer(caller, find_reviewing_council(connect_to_node(caller), caller, caller.council))
    parent = pick_reviewed_council(signer, params["parent"])
    subject, review = find_subject(signer, parent, text)
    earlier = [] if review is None else review.questions
    if any(question.text == wording for question in earlier):
        raise Refused(
            "review-asked", "Your council has already asked this question. To see the answer: moot review list"
        )
    if review is not None and len(earlier) >= review.most:
        raise Refused(
            "review-most",
            f"The charter of {parent.name} allows {review.most} questions about a text, and your council has already asked that many.",
        )
    next_step = f"The text cannot come into force until {parent.name} has answered."
    propose_or_assent(
        signer, Ask(parse_operation_id(parent.council), subject, wording), (), {**params, "reason": None}, next_step
    )


@command.command("reread", short_help="Propose that your council send a text back for a second reading.")
@click.argument("text")
@click.option("--why", required=True, metavar="REASON", help="The reason for the request. The communes can read it.")
@_parent_option
@moves_in_council
def reread(caller: CommandContext, /, text: str, why: str, **params: Any) -> None:
    """Propose that your council send a text back for a second reading.

    You can use this command if a federation has chosen your council to review its texts. In a second reading, the
    communes are asked again whether they approve the text. Their earlier answers no longer count.

    Your council can request only one second reading for each text.

    Arguments:
        TEXT: The title of a proposal in the federation, or the first characters of its id. For a change to the
            federation's charter, enter the word `charter`.

    JSON: the MotionAnswer.
    """
    reason = parse_review_text(why, "the reason")
    signer = unlock_signer(caller, find_reviewing_council(connect_to_node(caller), caller, caller.council))
    parent = pick_reviewed_council(signer, params["parent"])
    subject, review = find_subject(signer, parent, text)
    if review is not None and review.again is not None:
        raise Refused(
            "review-again",
            f"Your council has already requested a second reading of {review.words}, which is only possible once.",
        )
    next_step = f"The councils that belong to {parent.name} will be asked again."
    propose_or_assent(
        signer, Stay(parse_operation(parent.council), subject, reason), (), {**params, "reason": None}, next_step
    )


@command.command("answer", short_help="Propose an answer to a question from your council's reviewer.")
@click.argument("question")
@click.argument("answer")
@click.option(
    "--about",
    metavar="TITLE",
    help="The title of the text that the question is about. You need this option only if the same question was asked about several texts.",
)
@moves_in_council
def answer(caller: CommandContext, /, question: str, answer: str, **params: Any) -> None:
    """Propose an answer to a question from your council's reviewer.

    The reviewer is another council, which can ask about your council's texts before they come into force. This example
    answers one of its questions:

    \b
      moot review answer "Who pays for it?" "All the villages together."

    The other members of your council agree by typing the same command.

    Arguments:
        QUESTION: The question, as `moot review list` shows it. At a terminal, its first words are enough.
        ANSWER: The answer that you propose.

    JSON: the MotionAnswer.
    """
    wording = parse_review_text(answer, "the answer")
    review, open_question = find_question(
        list_reviews(connect_to_node(caller), caller.council), question, params["about"]
    )
    signer = unlock_signer(caller, review.council)
    if params["about"]:
        check_text_named(signer.client, review, params["about"])
    subject = bytes.fromhex(review.subject) if review.proposal is None else parse_operation(review.subject)
    propose_or_assent(
        signer, Answer(subject, bytes.fromhex(open_question.question), wording), (), {**params, "reason": None}
    )
