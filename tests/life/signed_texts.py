"""Compare what the API and the terminal call decided, or offer for signing, with what was or would be signed."""

import re
from collections.abc import Iterator
from contextlib import redirect_stdout
from io import StringIO
from typing import Final

from folkmoot.cli.actions.discussion.proposal_output import ProposalView, show_proposal
from folkmoot.cli.actions.discussion.version_output import format_for_signing
from folkmoot.errors import Refused
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.ballots.ballot_texts import build_pinned_texts
from folkmoot.views.queries.discussion.proposals import build_proposal_answer
from folkmoot.views.queries.motions.assent_operations import build_version_plan
from folkmoot.views.schemas import AgreeingAnswer, ProposalAnswer
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.life.commune import Commune
from tests.life.proposal_model import find_text, list_choices, read_words

__all__ = ["CALLED_DECIDED", "find_misquoted_texts", "is_decided", "list_lines", "list_plan_versions"]

CALLED_DECIDED: Final = re.compile("We decided this|This text is in force|now it is decided")


def list_lines(text: str | None) -> list[str]:
    """Return the lines of a text that are not blank. Pages show blank lines as space between paragraphs."""
    return [line for line in (text or "").split("\n") if line.strip()]


def is_decided(c: Commune, version: bytes) -> bool:
    """Return whether a version is the adopted one, or the one in force."""
    head, proposal = c.council.head, c.council.discussion.proposal_of[version]
    return any(one and one.version == version for one in (head.adopted.get(proposal), head.in_force(proposal)))


def list_plan_versions(c: Commune, plan: AgreeingAnswer) -> set[bytes]:
    """Return the versions that the operations of a plan would adopt."""
    versions = {c.council.motions[parse_operation_id(id)].body.effect.version for id in plan.assent}
    return versions | ({bytes.fromhex(plan.effect["version"])} if plan.effect else set())


def find_misquoted_texts(c: Commune, name: str) -> Iterator[str]:
    """Yield a message for each text that the API or the terminal gives to the member `name` in other words."""
    for proposal in c.council.discussion.proposals.values():
        answer = build_proposal_answer(c.shelf, c.council, proposal)
        yield from _check_answer(c, name, proposal, answer)
        yield from _check_terminal(c, name, proposal, answer)
    for ballot in c.council.ballot_box.ballots.values():
        if ballot.adopts in c.council.discussion.proposal_of:
            title, text = read_words(c, ballot.adopts)
            given = [
                (one.title if title else None, one.text)
                for one in build_pinned_texts(c.shelf, c.council, PeopleNames(c.shelf, c.council), ballot)
            ]
            if given != [(title, text)]:
                yield "the API gives another text for a vote than the vote would adopt"


def _check_answer(c: Commune, name: str, proposal: Proposal, answer: ProposalAnswer) -> Iterator[str]:
    text, choices = find_text(c, proposal).id, list_choices(c, proposal)
    if answer.get_text().version != format_operation_id(text):
        yield "the API calls another version the text"
    elif answer.title != read_words(c, text).title and not c.council.erased(text):
        yield "the API gives the text a title that was not signed with it"
    if answer.adopted is not None and not is_decided(c, parse_operation_id(answer.adopted.version)):
        yield "the API calls a version adopted that is not"
    for version in proposal.versions.values():
        given = answer.get_version(format_operation_id(version.id))
        if (given.text, given.author.membership) != (
            read_words(c, version.id).text,
            format_operation_id(version.author),
        ):
            yield "the API gives a version another text or author"
    listed = {frozenset({one.version, *one.copies}) for one in answer.alternatives}
    for choice in choices:
        if choice.role == "alternative" and not any(format_operation_id(choice.ids[0]) in ids for ids in listed):
            yield "the API omits an alternative"
        try:
            plan = build_version_plan(c.shelf, c.council, proposal, choice.ids[0], c.member(name))
        except Refused as error:
            yield f"no one can agree to an open version ({error.rule})"
        else:
            if list_plan_versions(c, plan) - {choice.ids[0]}:
                yield "agreeing to one version would sign another"


def _check_terminal(c: Commune, name: str, proposal: Proposal, answer: ProposalAnswer) -> Iterator[str]:
    me, text = c.member(name), find_text(c, proposal)
    with redirect_stdout(StringIO()) as output:
        view = ProposalView("IT", answer.proposal, everything=False, details=False, numbered=False)
        show_proposal(answer, Reader(c.world.clock, format_operation_id(me)), view)
    printed, words = output.getvalue(), read_words(c, text.id)
    state, _, rest = printed.partition("\n\n")
    if CALLED_DECIDED.search(state) and not is_decided(c, text.id):
        yield "`show` calls a text decided that is not"
    if not c.council.erased(text.id):
        byline, _, rest = rest.partition("\n")
        if state.split("\n")[0] != (words.title or "(title missing)") or f"y {c.shown_as(text.author)}" not in byline:
            yield "`show` prints the text under another title or name"
        if not re.sub(r"\A  Note: .*\n", "", rest).startswith(_indent(words.text)):
            yield "`show` prints something else as the text"
    meant = answer.find_undisputed_version(format_operation_id(me))
    if meant is not None and meant is not answer.get_text() and not meant.erased and answer.state != "withdrawn":
        shown = _indent(read_words(c, parse_operation_id(meant.version)).text)
        if shown not in printed or "To agree: moot assent IT\n" in printed:
            yield "`show` does not print the text that a script would sign"
    for version in (choice.versions[0] for choice in list_choices(c, proposal)):
        heading, *lines = format_for_signing(answer, answer.get_version(format_operation_id(version.id)))
        title, signed = read_words(c, version.id)
        if not heading.startswith(f"{title or '(title missing)'}: {c.shown_as(version.author)}"):
            yield "`assent` asks under another title or name than those of the version"
        if lines != [_indent(signed)]:
            yield "`assent` asks about another text than it signs"


def _indent(text: str | None) -> str:
    return "\n".join(f"    {line}".rstrip() for line in (text or "").split("\n"))
