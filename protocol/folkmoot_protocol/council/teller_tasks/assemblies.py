"""One teller's tasks in general assemblies: confirm receiving invitations in time, and accept or decline ballots.

No one else can check these decisions, since they depend on what reached this teller's node and when. Times such as
`now` are in ms.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from itertools import islice
from typing import Final

from ...time_units import DAY_MS
from ..assembly.assemblies import Assembly
from ..assembly.item_ballot import ItemBallot
from ..core import CoreCouncil
from ..epoch.agenda_effects import has_teller_quorum, is_inherited
from ..epoch.reserved_subjects import list_holding_calls
from ..operations.ballot_effects import read_effect
from ..operations.kinds import Adopt
from ..voting.ballot import Ballot
from ..voting.lost_keys import lacks_keys
from .base import TellerAction, TellerEnvironment

__all__ = ["AssemblyTasks"]

_MAX_CALLS: Final = 16
"""The highest number of one member's invitations that a teller confirms before their assemblies have begun."""
_CLOCK_TOLERANCE: Final = 60_000
"""How far an invitation's time may be ahead of the teller's clock, ms."""
_MAX_HOLD_DELAY: Final = 30 * DAY_MS
"""How long after an assembly a teller waits for its votes on texts before it ends their hold, ms."""

Words = tuple[bytes, int]
"""An attachment: the operation that names it, and its position."""


@dataclass(slots=True)
class AssemblyTasks:
    """One teller's checks for general assemblies: that invitations arrived in time, and that agenda votes are valid.

    key: the teller's public key.
    surroundings: tells when operations arrived at the teller's node, and which attachments it has.
    """

    council: CoreCouncil
    key: bytes
    surroundings: TellerEnvironment
    _calls: dict[bytes, list[Assembly]] = field(default_factory=dict, init=False)
    """The assemblies by their caller."""
    _confirmed: dict[bytes, list[Assembly]] = field(default_factory=dict, init=False)
    """Some that this teller has confirmed, by their caller. They can show that the others need not be read."""
    _results: int = field(default=0, init=False)

    # --- notice -----------------------------------------------------------------------------------

    def deed(self, now: int, sleep_until: Callable[[int], None]) -> TellerAction | None:
        """Return the next operation by which this teller confirms that it got an assembly's invitation early enough.

        The invitation and its texts must be here before the charter's notice period begins. The same operation ends
        the hold of its texts after the assembly. None if there is nothing to confirm now.

        now: the teller's clock, ms.
        sleep_until: a callback that schedules another call of this method at the given time, ms.
        """
        council = self.council
        if council.charter.assembly is None or self.key not in {teller.key for teller in council.head.tellers}:
            return None
        confirmable = self._list_calls_within_quota(now)
        for call in sorted(confirmable | (council.head.holds.keys() & council.assemblies.keys())):
            assembly = council.assemblies[call]
            if not self._should_release(assembly, now, sleep_until):
                if call not in confirmable or not self._should_confirm(assembly, now):
                    continue
                # A clock that stopped while the computer was off would otherwise backdate a late invitation.
                if now < assembly.time - _CLOCK_TOLERANCE:
                    sleep_until(assembly.time - _CLOCK_TOLERANCE)
                    continue
            supports = sorted(assembly.supports)[: assembly.needed - 1]
            return TellerAction("teller.noticed", {"call": call}, (call, *supports))
        return None

    def _list_calls_within_quota(self, now: int) -> set[bytes]:
        """Return the calls of the members for whom this teller has confirmed fewer than `_MAX_CALLS` future ones."""
        ballot_box = self.council.ballot_box
        if self._results != ballot_box.results:  # The log may have dropped calls or confirmations.
            self._results = ballot_box.results
            self._calls = {}
            self._confirmed = {}
        new_count = len(ballot_box.assemblies.all) - sum(map(len, self._calls.values()))
        for assembly in islice(reversed(ballot_box.assemblies.all.values()), new_count):
            self._calls.setdefault(assembly.caller, []).append(assembly)
        found: set[bytes] = set()
        for caller, calls in self._calls.items():
            if sum(now < call.body.begins for call in self._confirmed.get(caller, ())) < _MAX_CALLS:
                self._confirmed[caller] = [
                    call for call in calls if now < call.body.begins and self._has_confirmed(call)
                ]
                if len(self._confirmed[caller]) < _MAX_CALLS:
                    found.update(call.id for call in calls)
        return found

    def _should_confirm(self, assembly: Assembly, now: int) -> bool:
        rules = self.council.charters[assembly.epoch].assembly
        if rules is None or now > assembly.body.begins - 1000 * rules.notice or self._has_confirmed(assembly):
            return False
        if assembly.convened != self.council.charter.behaviour.assemblies_convened:
            return False
        if assembly.cancelled or self.council.ballot_box.assemblies.count_missing_callers(assembly):
            return False
        return all(self.surroundings.has_words(*text) for text in self._list_call_texts(assembly))

    def _should_release(self, assembly: Assembly, now: int, sleep_until: Callable[[int], None]) -> bool:
        """Return whether this teller has to sign the end of the hold of an agenda's texts now."""
        council = self.council
        if assembly.id not in council.head.holds or not council.head.holds[assembly.id].held:
            return False
        is_too_distant = now < assembly.earliest and is_inherited(council.head, council.head.holds[assembly.id])
        if now < assembly.ends and not is_too_distant:
            sleep_until(assembly.ends)
            return False
        own = [
            id
            for id, (teller, time) in assembly.confirmed.items()
            if teller == self.key and not assembly.earliest <= time < assembly.ends
        ]
        if any(council.dag.epoch[council.dag.rows[id]] == council.head.number for id in own):
            return False
        coming = council.coming()
        hold = coming.holds[assembly.id]
        # If the tellers have changed, earlier signatures can be enough, but only a further one ends the hold.
        if not hold.held or (self.key in hold.signed and not has_teller_quorum(coming, hold)):
            return False
        votes = [vote for vote in assembly.votes.values() if vote.adopts is not None and vote.accepted()]
        if assembly.ends <= now < assembly.ends + _MAX_HOLD_DELAY and any(map(self._can_have_result, votes)):
            sleep_until(assembly.ends + _MAX_HOLD_DELAY)
            return False
        return True

    def _has_confirmed(self, assembly: Assembly) -> bool:
        return any(teller == self.key for teller, _ in assembly.confirmed.values())

    def _list_call_texts(self, assembly: Assembly) -> Iterator[Words]:
        """Yield (operation id, attachment index) for each text of an assembly's invitation and of its proposals."""
        for index in (*assembly.body.titles, assembly.body.where, assembly.body.text):
            if index is not None:
                yield assembly.id, index
        for item in assembly.agenda:
            if item.version is not None:
                yield from self._list_version_texts(item.version)

    def _list_version_texts(self, version: bytes) -> Iterator[Words]:
        """Yield (operation id, attachment index) for the text of a proposal's version, and for its title."""
        proposal = self.council.discussion.proposals[self.council.discussion.proposal_of[version]]
        yield version, proposal.versions[version].body.text
        titled = proposal.titled(version)
        yield from [] if titled is None or titled.body.title is None else [(titled.id, titled.body.title)]

    # --- votes on items ---------------------------------------------------------------------------

    def lacks_words(self, ballot: ItemBallot) -> bool:
        """Return whether this node has yet to receive the title of an assembly's ballot, or the text to be adopted."""
        texts = [(ballot.id, ballot.body.title)]
        if ballot.adopts is not None:
            texts += self._list_version_texts(ballot.adopts)
        return not all(self.surroundings.has_words(*text) for text in texts)

    def is_held(self, ballot: Ballot) -> bool:
        """Return whether a ballot outside an assembly would adopt a proposal that an agenda holds."""
        if ballot.adopts is None or isinstance(ballot, ItemBallot):
            return False
        return bool(list_holding_calls(self.council.coming(), self.council.discussion.proposal_of[ballot.adopts]))

    def fault(self, ballot: ItemBallot) -> str:
        """Return why this teller declines a ballot on an assembly's agenda item, or an empty string.

        The reason is the short name of a rule. The rules that apply to every ballot are checked elsewhere.

        `epoch`: the device that opened the ballot is no longer a member's, or the council has member councils.
        `text`: the title or the text to adopt has not arrived, or the ballot would not replace the version in force.
        `called off`: the assembly was cancelled in time.
        `item`: the item has a result that the ballot ignores, or another open ballot that this teller accepted.
        """
        members = self.council.head.members.values()
        effect = read_effect(ballot.body.effect)
        if not any(ballot.device in member.devices for member in members) or any(member.seat for member in members):
            return "epoch"
        if isinstance(effect, Adopt):
            adopted = self.council.adopted(effect.proposal)
            if effect.replaces != (None if adopted is None else adopted.version):
                return "text"
        if self.lacks_words(ballot):
            return "text"
        assembly = self.council.assemblies[ballot.body.call]
        if self._is_cancelled(assembly):
            return "called off"
        return "item" if self._is_item_taken(assembly, ballot) else ""

    def _is_cancelled(self, assembly: Assembly) -> bool:
        """Return whether an assembly's cancellation reached this teller in time.

        Until a quorum has accepted a ballot on its agenda, any time will do, since members are told that it is off.
        After that, it must have arrived before the assembly began, and before this teller accepted such a ballot.
        """
        if assembly.is_cancelled:
            return True
        if not assembly.cancelled:
            return False
        accepts = [id for vote in assembly.votes.values() for id, (who, _) in vote.accepts.items() if who == self.key]
        until = min([assembly.body.begins, *(self.surroundings.received(accept) or 0 for accept in accepts)])
        times = [self.surroundings.received(operation) for operation in assembly.cancelled]
        return any(at is not None and at < until for at in times)

    def _is_item_taken(self, assembly: Assembly, ballot: ItemBallot) -> bool:
        """Return whether the agenda item that `ballot` is about is already decided, or is being voted on.

        Only open ballots that this teller has accepted are considered.
        """
        if any(
            other.body.item == ballot.body.item
            and any(teller == self.key for teller, _ in other.accepts.values())
            and self._can_have_result(other)
            for other in assembly.votes.values()
        ):
            return True
        assemblies = self.council.ballot_box.assemblies
        if ballot.earlier is None:
            return bool(assemblies.list_results(assembly, ballot.item, self.council.head.number))
        return assemblies.has_unprocessed_count(assembly, ballot.body.item, ballot.epoch)

    def _can_have_result(self, ballot: ItemBallot) -> bool:
        """Return whether a ballot at an assembly is still running: it is not decided, refused, outdated or withdrawn.

        A withdrawal is judged by when it reached this teller, since the chair could pretend not to have seen any votes.
        """
        if ballot.certificates or ballot.refused() or ballot.epoch < self.council.head.replaced:
            return False
        return not lacks_keys(ballot) and ballot.find_withdrawal(self.surroundings.received) is None
