"""Read-only API routes that list a council's general assemblies, and return the minutes of one."""

from collections.abc import Iterator
from itertools import chain

from litestar import get
from litestar.params import FromPath

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.features.assembly import queries
from folkmoot.features.assembly.messages import build_paper_reader
from folkmoot.features.assembly.minutes_messages import CountedVote, ItemMinutes, VoteMinutes
from folkmoot.features.assembly.minutes_queries import MinutesSource, build_minutes
from folkmoot.features.assembly.schemas import AssemblyItemAnswer, AssemblyLine, AssemblyMinutesAnswer
from folkmoot.formats.i18n.english import PRINTED_LANGUAGE
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.schemas.ballots import PinnedText
from folkmoot_protocol.council.assembly.assemblies import Assembly
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


@get("/v1/councils/{council:str}/assemblies", sync_to_thread=False)
def assemblies(local: NodeDependency, council: FromPath[str]) -> list[AssemblyLine]:
    """Return all general assemblies, the earliest first."""
    return [_build_line(one, local.clock()) for one in queries.list_assemblies(local.get_council(council))]


@get("/v1/councils/{council:str}/assemblies/{assembly:str}/minutes", sync_to_thread=False)
def assembly_minutes(local: NodeDependency, council: FromPath[str], assembly: FromPath[str]) -> AssemblyMinutesAnswer:
    """Return the minutes of a general assembly in English, even while it is in progress."""
    loaded = local.get_council(council)
    language = PRINTED_LANGUAGE
    called = queries.get_assembly(loaded, parse_operation_id(assembly))
    # Minutes are identical on all computers, so they do not use the names that this home gives people.
    service = VisitorView(local.service, language, home=loaded.id)
    reader = build_paper_reader(called.body.begins, language)
    minutes = build_minutes(MinutesSource(service, loaded, PeopleNames(service, loaded), reader), called)
    words = (minutes.where, minutes.notice, minutes.chairs, minutes.attendance, minutes.span, minutes.seal_note)
    return AssemblyMinutesAnswer(
        line=_build_line(called, local.clock()),
        headline=f"{minutes.when}. {minutes.unconfirmed or minutes.warning}".strip(),
        words=[*filter(None, words)],
        items=[
            AssemblyItemAnswer(one.title, [*filter(None, _describe_item(one))], one.winners, tuple(chain(*one.changes)))
            for one in minutes.items
        ],
        seals=minutes.seals,
        unconfirmed=f"{minutes.when}. {minutes.unconfirmed}" if minutes.unconfirmed else None,
    )


def _build_line(assembly: Assembly, now: int) -> AssemblyLine:
    votes = sorted(map(format_operation_id, assembly.votes))
    return AssemblyLine(format_operation_id(assembly.id), assembly.body.begins, queries.get_stage(assembly, now), votes)


def _describe_item(item: ItemMinutes) -> Iterator[str]:
    """Yield the paragraphs about an agenda item. Some may be empty."""
    yield f"{item.needs} {item.terms}".strip()
    numbers = {one.text.version: number for number, one in enumerate(item.texts, 1)} if len(item.texts) > 1 else {}
    for vote in item.rounds:
        yield from _describe_vote(vote, 0 if vote.text is None else numbers.get(vote.text.version, 0))
    yield item.elected if item.rounds else "There was no vote on this item."
    for text, outcome, announced in item.texts:
        name = f"Text {numbers[text.version]}" if numbers else "The text"
        changed = " It is not the text in the invitation." if announced else ""
        yield f"{name}: “{text.title}”, by {text.author.name}. {outcome}{changed}".strip()
        yield _quote(text) if item.rounds else ""


def _describe_vote(vote: VoteMinutes, text: int) -> Iterator[str]:
    """Yield the paragraphs about a vote. text: the number of its version if the item had several, otherwise 0."""
    result = vote.result
    parts = (
        vote.label,
        text and f"On text {text}.",
        result.headline,
        result.figures and f"{result.figures}.",
        vote.explanation,
    )
    yield " ".join(part for part in parts if isinstance(part, str) and part)
    secret = "A secret vote." if vote.is_secret else ""
    second = "A second vote, because too few took part in the first." if vote.is_second_call else ""
    yield " ".join(filter(None, (secret, second, result.turnout, vote.held)))
    if vote.votes:
        yield f"These members took part: {', '.join(map(_format_voter, vote.votes))}."


def _format_voter(vote: CountedVote) -> str:
    notes = ", ".join(filter(None, (vote.shares and f"shares: {vote.shares}", vote.proxy and f"through {vote.proxy}")))
    return f"{vote.name} ({notes})" if notes else vote.name


def _quote(text: PinnedText) -> str:
    """Return a version's wording with each line in quotation marks, so that it cannot pass for a result."""
    if text.text is None:
        return "(This text was erased.)" if text.erased else "(This text has not arrived on this computer yet.)"
    return "\n".join(f"“{line.strip()}”" for line in text.text.splitlines() if line.strip())


ROUTES = hooks.api_routes.provide([assemblies, assembly_minutes])
