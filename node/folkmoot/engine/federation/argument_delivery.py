"""Repeat the arguments that members pass on in the parent council's log, and end the copies of erased ones."""

import logging
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from os import urandom
from typing import Final, NamedTuple

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.event_feed import AttachmentsArrived
from folkmoot.engine.councils.foreign_subjects import can_pass, find_subject
from folkmoot.engine.councils.representation import list_seat_delegates
from folkmoot.engine.councils.signed_again import load_signed_again
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.engine.federation.delegate_names import (
    compute_name_subject,
    is_present,
    list_name_passes,
    list_own_names,
    read_name,
)
from folkmoot.engine.federation.teller_messages import TellerTask
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.passes import Argument
from folkmoot_protocol.council.operation_outcomes import AttachmentsErased, EpochEntered
from folkmoot_protocol.council.operations.talks import MAX_ARGUMENT_LENGTH, About, Pass
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.log.operation import Content, Draft
from folkmoot_protocol.time_units import HOUR_MS

log = logging.getLogger("folkmoot.passing")

_REPLACEMENT_INTERVAL: Final = HOUR_MS
"""How long after a member's argument was carried the next one on that subject is, ms."""


class _Copy(NamedTuple):
    """A pass that a parent's log lacks.

    subject: the pass in the log of `council` to repeat or, if it `ends`, the `source` of the copy to end.
    about: its subject, as far as this node knows the councils above.
    ends: whether to write it without text.
    not_before: ms since 1970.
    """

    council: bytes
    subject: bytes
    parent: bytes
    seat: bytes
    about: About
    ends: bool
    not_before: int


def _list_endings(council: Council, parent: Council, seat: bytes, sources: Sequence[bytes]) -> Iterator[_Copy]:
    """Yield the endings of the copies with these `sources` that still stand in any seat that a council has had."""
    for holder in sorted(parent.branch.seats_of(council.id)):
        for source in sources:
            for copy in parent.passes.copies(holder, source)[:1]:
                if not parent.passes.is_ended(copy):
                    yield _Copy(council.id, source, parent.id, seat, About(copy.body.council, copy.body.on), True, 0)


class ArgumentCarrier(TellerTask[_Copy]):
    """Carries arguments and delegates' names one tier up from each council in which this node is a teller.

    host_seed: the node's secret key, with which it signs in the parent's log.
    name_seat: returns the name of the council that has, or had, a seat in the given one.
    """

    triggers = frozenset(
        {EpochEntered, AttachmentsArrived, AttachmentsErased, "talk.pass", "proposal.open", "ballot.open"}
    )

    def __init__(
        self,
        service: CouncilService,
        host_seed: bytes,
        teller_seed: bytes,
        name_seat: Callable[[Council, bytes], str],
        patience: float,
        faults: FaultCounter | None = None,
        *,
        waits: Callable[[bytes], bool] = lambda council: False,
    ) -> None:
        super().__init__(service, teller_seed, patience, faults, waits=waits)
        self._host_seed = host_seed
        self._name_seat = name_seat

    def _compute_due_time(self, council: Council, errand: _Copy) -> float:
        wait = min(max(0, errand.not_before - self._service.clock()), _REPLACEMENT_INTERVAL)
        return super()._compute_due_time(council, errand) + wait / 1000

    def _list_errands(self, council: Council) -> Iterator[_Copy]:
        councils = self._service.councils
        # A council that has left keeps its seat until the parent has heard of that, and can still end arguments.
        seats = [
            (parent, seat)
            for _, parent in sorted(councils.items())
            for seat, link in parent.head.seats.items()
            if link.council == council.id and can_pass(parent)
            if any(node == self._service.node for _, node in link.tellers)
        ]
        if not seats:
            return
        by_subject: dict[About, list[Argument]] = {}
        for one in council.passes.arguments():
            if one.body.name is None:  # An argument travels two tiers at most.
                by_subject.setdefault(find_subject(councils, one.body.council, one.body.on), []).append(one)
        ended = self._list_ended_sources(council)
        for parent, seat in seats:
            yield from _list_endings(council, parent, seat, ended)
            if parent.id in council.head.parents:
                yield from self._list_seat_copies(council, parent, seat, by_subject)

    def _list_ended_sources(self, council: Council) -> list[bytes]:
        """Return the `source` that a parent's copy would have, for each ended argument and each erased comment.

        A restore can lose a pass, or its comment too. A comment that was signed again also counts under its old id.
        """
        targets = {*council.discussion.erasures, *(id for id, _ in council.head.erased)}
        sources = {
            id for id in targets if id in council.discussion.remarks and council.fold.edit_erasures.has_erased_text(id)
        }
        sources |= {one.onward_source for one in council.passes.arguments() if council.passes.is_ended(one)}
        # The latest come first, since a comment can be lost twice.
        for old, new in reversed(load_signed_again(self._service, council.id).items()):
            if bytes.fromhex(new) in sources:
                sources.add(bytes.fromhex(old))
        return sorted(sources)

    def _list_seat_copies(
        self, council: Council, parent: Council, seat: bytes, by_subject: Mapping[About, Sequence[Argument]]
    ) -> Iterator[_Copy]:
        """Yield what a parent's log lacks of a council's arguments, and of its delegates' names."""
        delegates = list_seat_delegates(parent, seat).values() if by_subject else ()
        owners = {compute_name_subject(parent.id, person): person for person, _ in delegates}
        for about, arguments in by_subject.items():
            if about in owners:
                yield from self._list_name_copies(council, parent, seat, owners[about])
            else:
                yield from self._list_copies(
                    council, parent, seat, about, arguments, partial(self._can_carry, council, parent, about)
                )

    def _list_name_copies(self, council: Council, parent: Council, seat: bytes, person: bytes) -> Iterator[_Copy]:
        """Yield the name that a delegate herself has written, and end those that she wrote before she left."""
        about = compute_name_subject(parent.id, person)
        own = list_own_names(self._service, council, parent.id, person)
        present = [one for one in own if is_present(council, one.author, person)]
        # After new recovery words, her earlier names no longer count as her own.
        for one in list_name_passes(council, parent.id, person):
            copies = parent.passes.copies(seat, one.onward_source)
            if copies and not parent.passes.is_ended(copies[0]) and one not in present:
                yield _Copy(council.id, one.onward_source, parent.id, seat, about, True, 0)
        yield from self._list_copies(
            council, parent, seat, about, present, lambda one: read_name(self._service, council, one) is not None
        )

    def _list_copies(
        self,
        council: Council,
        parent: Council,
        seat: bytes,
        about: About,
        arguments: Sequence[Argument],
        can_carry: Callable[[Argument], bool],
    ) -> Iterator[_Copy]:
        """Yield what a parent's log lacks, given all of a council's arguments on one subject."""
        standing = council.passes.select(arguments)
        above = {one: copy for one in arguments for copy in parent.passes.copies(seat, one.onward_source)[:1]}
        last = {one.author: one for one in arguments if one.body.seat is None}
        next_turn = {one.author: copy.time + _REPLACEMENT_INTERVAL for one, copy in above.items() if not one.body.seat}
        for one, copy in above.items():
            # A replaced argument stays until its successor has arrived.
            newer = one if one.body.seat else last[one.author]
            is_replaced = newer is not one and (newer in above or newer not in standing)
            if is_replaced and not parent.passes.is_ended(copy):
                yield _Copy(council.id, one.onward_source, parent.id, seat, about, True, 0)
        for one in standing:
            if one not in above and can_carry(one):
                not_before = 0 if one.body.seat else next_turn.get(one.author, 0)
                yield _Copy(council.id, one.id, parent.id, seat, about, False, not_before)

    def _can_carry(self, council: Council, parent: Council, about: About, argument: Argument) -> bool:
        return self._leads_to(parent, about) and self._read_words(council, argument) is not None

    def _leads_to(self, parent: Council, about: About) -> bool:
        """Return whether a subject is a proposal or a ballot of `parent`, or of one of its parents."""
        if about.council != parent.id and about.council not in parent.head.parents:
            return False
        top = self._service.councils.get(about.council)
        if top is not None and (about.on in top.discussion.proposals or about.on in top.ballot_box.ballots):
            return True
        return any(find_subject({parent.id: parent}, parent.id, id) == about for id in parent.ballot_box.ballots)

    def _read_words(self, council: Council, argument: Argument) -> bytes | None:
        """Return an argument's text, or None if it has not arrived or is too long."""
        assert argument.body.text is not None
        content = self._service.find_attachment(council.id, argument.id, argument.body.text)
        if content is None or len(content.data.decode("utf-8", "replace")) > MAX_ARGUMENT_LENGTH:
            return None
        return content.data

    async def _run_errand(self, council: Council, errand: _Copy) -> None:
        if errand not in self._list_errands(council):
            return
        parent = self._service.councils[errand.parent]
        argument = None if errand.ends else council.passes.operations[errand.subject]
        source = errand.subject if argument is None else argument.onward_source
        texts: dict[str, bytes] = {}
        if argument is not None and (words := self._read_words(council, argument)) is not None:
            texts["text"] = words
            if argument.body.seat is not None:
                texts["name"] = self._name_seat(council, argument.body.seat).encode()
        indexes = {field: index for index, field in enumerate(texts)}
        heads = parent.draft()
        assert not isinstance(heads, Refusal)
        draft = Draft(
            council=parent.id,
            author=self._service.node,
            depth=heads.depth,
            deps=heads.deps,
            time=self._service.clock(),
            kind="talk.pass",
            body=Pass(errand.about.council, errand.about.on, source, errand.seat, **indexes).data(),
            contents=tuple(Content(urandom(16), text) for text in texts.values()),
        )
        envelope = draft.signed(self._host_seed)
        # A pass without effect would be written again and again.
        outcome = parent.foresee(envelope) or (await self._service.submit([envelope.encode()]))[0]
        if not isinstance(outcome, Accepted):
            log.error("An argument could not be passed on to %s: %s", parent.charter.name, outcome)
