"""Read what one council's log has on a subject that crosses tiers: its own debate, and its communes' arguments."""

from collections.abc import Iterator
from typing import Final

from msgspec.structs import replace

from folkmoot.engine.councils.foreign_subjects import find_subject
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import Language
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.discussion.comment_texts import comment_text, list_edits
from folkmoot.views.messages.members.contact_details import parse_contact_details
from folkmoot.views.messages.motions.objections import parse_objection
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.discussion.discussions import get_writer, list_contributions
from folkmoot.views.queries.discussion.hidden_comments import build_hiding_answer
from folkmoot.views.queries.discussion.suggestions import read_suggested_text
from folkmoot.views.schemas.asked import CommuneArguments, DebateAnswer, ForeignComment
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.passes import MAX_ARGUMENTS, Argument
from folkmoot_protocol.council.operations.annotations import Suggest
from folkmoot_protocol.council.operations.talks import MAX_ARGUMENT_LENGTH, About
from folkmoot_protocol.ids import format_operation_id

_MAX_COMMENTS: Final = 200
_MAX_COMMENT_LENGTH: Final = 20_000
_MAX_NAME_LENGTH: Final = 80


class SubjectReader:
    """Reads one subject in the log of one council. The caller decides who may see the results.

    about: the subject. There are several names for it if this node lacks its log and a teller has that.
    """

    def __init__(self, service: CouncilSource, council: Council, *about: About) -> None:
        self._service = service
        self._about = about
        self.council = council
        self.names = PeopleNames(service, council)

    def _is_subject(self, council: bytes, on: bytes) -> bool:
        return find_subject(self._service.councils, council, on) in self._about

    def _list_ballots(self) -> list[bytes]:
        return [id for id in self.council.ballot_box.ballots if self._is_subject(self.council.id, id)]

    def list_anchors(self) -> list[bytes]:
        """List the anchors, in the order of the log."""
        found = (
            one for one in self.council.anchors.operations.values() if self._is_subject(one.body.council, one.body.on)
        )
        return [one.id for one in sorted(found, key=lambda one: (one.depth, one.id))]

    def list_passes(self) -> list[Argument]:
        """List the arguments that stand, of members and of seats."""
        passes = self.council.passes
        return passes.select([one for one in passes.arguments() if self._is_subject(one.body.council, one.body.on)])

    def read_pass(self, argument: Argument) -> str | None:
        """Return the words of an argument, or None if they have not arrived."""
        return attachment_text(self._service, self.council, argument.id, argument.body.text)

    def build_debate(self) -> DebateAnswer:
        """Return the latest comments and suggestions, in the order of their arrival."""
        council = self.council
        roots = [*(one.on for one in self._about if one.council == council.id), *self._list_ballots()]
        found = {id for root in (*roots, *self.list_anchors()) for id in list_contributions(council, root)}
        ids = sorted(found, key=council.dag.rows.__getitem__)
        comments = [one for one in map(self._read, ids[-_MAX_COMMENTS:]) if parse_contact_details(one.text) is None]
        return DebateAnswer(name=self.names.council(council.id), comments=comments, earlier=len(ids[:-_MAX_COMMENTS]))

    def _read(self, id: bytes) -> ForeignComment:
        council = self.council
        language = self.names.language
        author = self.names.person(get_writer(council, id)).name
        if (suggestion := council.annotations.suggestion(id)) is not None:
            note = attachment_text(self._service, council, id, suggestion.note) or ""
            label = language.gettext("Suggestion")
            parts = (label, note, *self._describe_suggestion(id, suggestion))
            return self._build(id, author, "\n\n".join(filter(None, parts)), _MAX_COMMENT_LENGTH)
        text = comment_text(self._service, council, id)
        on = council.discussion.remarks[id].on
        if (objection := parse_objection(text)) is not None:
            text = objection or language.gettext("I disagree")
        return replace(
            self._build(id, author, text, _MAX_COMMENT_LENGTH),
            edited=bool(list_edits(council, id)),
            reply_to=self.names.person(get_writer(council, on)).name if on in council.discussion.remarks else None,
        )

    def _describe_suggestion(self, id: bytes, suggestion: Suggest) -> Iterator[str]:
        """Yield the lines that a suggestion would replace, and its own. Readers below cannot open its page."""
        service = self._service
        council = self.council
        language = self.names.language
        if (text := read_suggested_text(service, council, id)) is None:
            return
        base = council.discussion.proposals[council.discussion.proposal_of[suggestion.on]].versions[suggestion.on]
        old = attachment_text(service, council, base.id, base.body.text) or ""
        yield from describe_changed_lines(old, text, attachment_text(service, council, id, suggestion.title), language)

    def _build(self, id: bytes, author: str, text: str | None, length: int) -> ForeignComment:
        folding = build_hiding_answer(self._service, self.council, self.names, id)
        hiding_reason: str | None = None
        if folding and folding.folded:
            hiding_reason = next((one.reason for one in folding.words if one.hidden and one.reason), "")
        return ForeignComment(
            id=format_operation_id(id),
            author=author,
            time=min(self.council.time_of(id), self._service.clock()),
            text=text if text is None or len(text) <= length else f"{text[:length]} …",
            erased=text is None and bool(self.council.erased(id)),
            hidden=hiding_reason,
        )

    def group_arguments(self, passes: list[Argument], only: bytes | None = None) -> Iterator[CommuneArguments]:
        """Yield the arguments in `passes` by commune, with the reasons in its instructions.

        only: the one seat to include.
        """
        council = self.council
        groups = dict[tuple[bytes, str | None], list[Argument]]()
        for one in passes:
            if one.body.seat is not None:
                name = attachment_text(self._service, council, one.id, one.body.name) or "…"
                below = None if one.body.name is None else collapse_spaces(name)[:_MAX_NAME_LENGTH] or "…"
                groups.setdefault((one.body.seat, below), []).append(one)
        ballots = self._list_ballots()
        reasons = dict[bytes, list[str]]()
        for seat, link in council.head.seats.items():
            instructions = (link.instructions.get((council.id, id)) for id in ballots)
            if whys := [one.why for one in instructions if one and one.why]:
                reasons[seat] = list(dict.fromkeys(whys))
                groups.setdefault((seat, None), [])
        for (seat, below), group in groups.items():
            if only in (None, seat):
                name = self.names.person(seat).name
                author = self.names.language.gettext("A member of %(name)s", name=below or name)
                yield CommuneArguments(
                    name=below or name,
                    through=name if below else None,
                    reasons=[] if below else reasons.get(seat, []),
                    arguments=[
                        self._build(one.id, author, self.read_pass(one), MAX_ARGUMENT_LENGTH)
                        for one in group[:MAX_ARGUMENTS]
                    ],
                )


def describe_changed_lines(before: str, after: str, title: str | None, language: Language) -> Iterator[str]:
    """Yield a sentence each for a new title, the lines that a change removes, and those that it adds."""
    old = dict.fromkeys(before.splitlines())
    new = dict.fromkeys(after.splitlines())
    if title:
        yield language.gettext("New title: “%(title)s”", title=title)
    if removed := "\n".join(line for line in old if line and line not in new):
        yield language.gettext("Old wording: “%(text)s”", text=removed)
    if added := "\n".join(line for line in new if line and line not in old):
        yield language.gettext("New wording: “%(text)s”", text=added)


def list_received_arguments(service: CouncilSource, council: Council, id: bytes) -> list[CommuneArguments]:
    """List what the communes' members have told a council about its ballot, proposal or version `id`."""
    if not council.passes.operations:
        return []
    reader = SubjectReader(service, council, find_subject(service.councils, council.id, id))
    return [group for group in reader.group_arguments(reader.list_passes()) if group.arguments]
