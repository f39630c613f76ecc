"""Ask the people in several councils for their views."""

from typing import Any

import click

from folkmoot.cli.actions.duplicates import confirm_second_item
from folkmoot.cli.actions.signing import connect_to_node, unlock_signer
from folkmoot.cli.terminal.advice import name_council
from folkmoot.cli.terminal.common_options import in_council, signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    now_ms,
    one_line,
    pluralize,
    print_json,
    print_lines,
    short_id,
)
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.cli.terminal.titles import pick_titled
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.features.survey.schemas import LocalSurveyVote, SurveyAnswer
from folkmoot.formats.parsing.durations import parse_deadline
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.schemas import CharterAnswer
from folkmoot_protocol.codec import decode
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.tellers.question_fields import BallotQuestion


@click.group("survey", short_help="Ask the people in several councils for their views.")
def command() -> None:
    """Ask the people in several councils for their views.

    A survey covers all the councils that belong to one federation, and shows what they agree on. A survey does not
    decide anything. There are three steps:

    \b
    1. A delegate starts the survey in the federation, with `moot survey ask`.
    2. In each commune, someone puts it to a vote with `moot survey open`.
    3. Each council's delegate reports the result, with `moot survey send`.

    A reported result says how many people gave each answer, without their names.
    """


@command.command("ask", short_help="Start a survey in a federation.")
@click.argument("title")
@click.option(
    "--statement",
    "statements",
    multiple=True,
    metavar="TEXT",
    help="A statement, such as 'The last bus should wait for the train'. Repeat this option for each statement. A survey needs 2 to 12 statements.",
)
@click.option(
    "--in",
    "within",
    metavar="SPAN",
    default="14d",
    show_default=True,
    help="The time that is allowed for the communes' answers.",
)
@click.option("--text", metavar="TEXT", help="An explanation that people see before they answer.")
@signs_in_council
def ask(caller: CommandContext, title: str, statements: tuple[str, ...], within: str, text: str | None) -> None:
    """Start a survey in a federation.

    The survey asks the people in all communes what they think of some statements.

    Arguments:
        TITLE: A name for the survey.

    JSON: the SurveyAnswer.
    """
    texts = [collapse_spaces(statement) for statement in statements]
    if not 2 <= len(set(texts)) == len(texts) <= 12:
        raise click.UsageError("Give 2 to 12 different statements, each with --statement TEXT.")
    signer = unlock_signer(caller)

    def list_open() -> list[tuple[str, str | None]]:
        answers = signer.client.get(f"{signer.path}/surveys", list[SurveyAnswer])
        return [(one.survey, one.title) for one in answers if not one.over]

    confirm_second_item("survey", title, list_open, "moot survey show")
    until = parse_deadline(within, None, now_ms())
    survey = signer.sign("survey.ask", title=collapse_spaces(title), statements=texts, until=until, text=text)
    return caller.print_answer(
        signer.client.get(f"{signer.path}/surveys/{survey}", SurveyAnswer),
        use_page_terms(
            f"You asked all member councils. In each of them, a member opens the vote: moot survey open {short_id(survey)} -c COUNCIL"
        ),
    )


@command.command("open", short_help="Start your own council's vote on a survey.")
@click.argument("survey")
@click.option(
    "--in",
    "within",
    metavar="SPAN",
    help="How long the vote stays open. The default is 3d, or longer if the communes of member federations need that.",
)
@signs_in_council
def open_(caller: CommandContext, survey: str, within: str | None) -> None:
    """Let your council's members vote on a survey from the federation.

    Arguments:
        SURVEY: A part of the survey's title, or the first characters of its id.

    JSON:
        ballot: The id of your council's vote.
        survey: The id of the survey.
    """
    from folkmoot.cli.actions.ballots.ballot_opening import open_ballot
    from folkmoot_protocol.light_client.survey_sums import SurveyStatements, build_survey_question

    signer = unlock_signer(caller, members_only=True)
    answer = _pick_survey(signer.client, signer.path, survey, above="true")
    statements = tuple(statement.words for statement in answer.statements)
    content = SurveyStatements(parse_operation_id(answer.survey), answer.title or "", statements)
    days = signer.client.get(f"{signer.path}/charter", CharterAnswer).vote_days or 3
    names = ("proposal", "admit", "remove", "motion", "elect", "committee", "effect", "at", "deadline")
    terms: dict[str, Any] = {
        **dict.fromkeys(names),
        **dict.fromkeys(("settings", "weights", "classes", "shares", "options", "need"), ()),
        **dict.fromkeys(("everybody", "adopt", "hidden"), False),
        "question": BallotQuestion(**build_survey_question(content)),
        "within": within or f"{days}d",
    }
    ballot = open_ballot(signer, content.title, answer.text, terms)
    return caller.print_answer(
        {"ballot": ballot, "survey": answer.survey},
        f"Vote opened. Once it is over, your delegate sends the result: moot survey send {short_id(answer.survey)}",
    )


@command.command("send", short_help="Send your council's survey result to the federation.")
@click.argument("survey")
@signs_in_council
def send(caller: CommandContext, survey: str) -> None:
    """Send your council's survey result to the federation.

    A result is sent only if the vote reached its quorum, and at least five people voted. If this computer stores data
    for several communes, the command sends a result for each of them.

    Arguments:
        SURVEY: A part of the survey's title, or the first characters of its id.

    JSON: the SurveyAnswer.
    """
    from folkmoot_protocol.light_client.survey_sums import SumProof
    from folkmoot_protocol.light_client.trace import MAX_TRACE

    signer = unlock_signer(caller)
    picked = _pick_survey(signer.client, signer.path, survey)
    path = f"{signer.path}/surveys/{picked.survey}"
    votes = signer.client.get(f"{path}/votes", list[LocalSurveyVote])
    for vote in votes:
        if vote.state == "ready":
            proof = decode(b"".join(signer.client.read(f"{path}/votes/{vote.ballot}")), MAX_TRACE)
            signer.sign(
                "survey.sum", ask=picked.survey, seat=vote.seat, **dict(zip(SumProof._fields, proof, strict=True))
            )
    if not any(vote.state in ("ready", "sent") for vote in votes):
        reasons = {"unasked": "has not voted on it yet", "open": "is still voting", "few": "has to vote again"}
        detail = ", ".join(f"{clean_text(vote.name)} {reasons.get(vote.state, vote.state)}" for vote in votes)
        causes = "".join(f" {vote.reason}" for vote in votes if vote.reason)
        raise Refused(
            "survey-none",
            f"There is nothing to send: {detail or 'no council on this computer has a seat there'}.{causes}",
        )
    answer = signer.client.get(path, SurveyAnswer)
    waiting = [
        f"{clean_text(vote.name)}: {clean_text(vote.reason)}"
        for vote in signer.client.get(f"{path}/votes", list[LocalSurveyVote])
        if vote.state == "sent" and vote.reason
    ]
    return caller.print_answer(answer, [*_describe_survey(answer), *waiting])


@command.command("show")
@click.argument("survey")
@in_council
def show(caller: CommandContext, survey: str) -> None:
    """Show a survey's results: what the communes agree and disagree on.

    Arguments:
        SURVEY: A part of the survey's title, or the first characters of its id.

    JSON: the SurveyAnswer.
    """
    client = connect_to_node(caller)
    answer = _pick_survey(client, f"/v1/councils/{pick_council(client, caller.council).council}", survey)
    return caller.print_answer(answer, _describe_survey(answer))


@command.command("list")
@in_council
def list_(caller: CommandContext) -> None:
    """List the surveys, starting with the newest.

    JSON:
        surveys: A list of SurveyAnswer objects.
    """
    client = connect_to_node(caller)
    surveys = client.get(f"/v1/councils/{pick_council(client, caller.council).council}/surveys", list[SurveyAnswer])
    if caller.as_json:
        return print_json({"surveys": surveys})
    lines = [
        f"{short_id(survey.survey)}  {one_line(survey.title or '(no title)')}, {pluralize(len(survey.councils), 'answer')}"
        for survey in surveys
    ]
    if_none = (
        "There are no surveys. To ask all member councils: moot survey ask TITLE --statement TEXT --statement TEXT"
    )
    return print_lines(lines or name_council(use_page_terms(if_none)))


@command.command("end")
@click.argument("survey")
@click.option("--back", is_flag=True, help="Withdraw the survey instead, so that no one sees it any more.")
@signs_in_council
def end(caller: CommandContext, survey: str, back: bool) -> None:
    """End a survey that you started.

    Arguments:
        SURVEY: A part of the survey's title, or the first characters of its id.

    JSON: the SurveyAnswer.
    """
    signer = unlock_signer(caller)
    picked = _pick_survey(signer.client, signer.path, survey)
    signer.sign("survey.end", ask=picked.survey, back=back)
    answer = signer.client.get(f"{signer.path}/surveys/{picked.survey}", SurveyAnswer)
    return caller.print_answer(answer, "You withdrew the survey." if back else "The survey is over.")


def _pick_survey(client: Client, path: str, query: str, **params: str) -> SurveyAnswer:
    """Return the survey whose title contains `query`, or whose id starts with it.

    Raise `Refused` if no survey matches, or several do.

    path: the council's path in the API.
    params: further parameters for the request that lists the surveys.
    """
    return pick_titled(
        client.get(f"{path}/surveys", list[SurveyAnswer], **params),
        query,
        lambda one: (one.survey, one.title),
        lambda problem: Refused("survey-unknown", f"{problem} To see all surveys: moot survey list"),
        "survey",
    )


def _describe_survey(survey: SurveyAnswer) -> list[str]:
    """Return the lines that show each council's answers to a survey, starting with the most agreed statement."""
    lines = [one_line(survey.title or "(no title)", 200), f"  until {format_deadline(survey.until)}"]
    for index in survey.order:
        statement = survey.statements[index]
        note = " (the councils disagree most on this)" if index == survey.differ else ""
        lines.append(f"{clean_text(statement.words)}{note}")
        for council in survey.councils:
            no, accept, yes = council.sums[index]
            lines.append(f"    {clean_text(council.name)}: {yes} yes, {accept} if need be, {no} no or no answer")
    if survey.missing:
        lines.append(f"No answer yet: {', '.join(map(clean_text, survey.missing))}")
    return lines
