"""The right to confirm accounting entries: who has it, and until when.

Someone who has lost the right cannot use it any more by signing operations that pretend to be old. In arguments,
`operation` is the id of an operation, and `name` that of a membership.
"""

from bisect import bisect_right
from collections.abc import Iterable, Mapping, Sequence
from typing import Final

from ...ids import Membership
from ...log.dag import NOT_ABSORBED, Dag
from ..charter import TELLER_PROFILES, Charter
from ..epoch.branch import Branch, BranchEpoch
from ..epoch.known_at_decision import Precedence
from ..epoch_entry import EpochEntry, OfficeEntry
from ..membership.offices import TREASURER, is_treasurer_office
from ..membership.write_access import Standing, Standings
from ..rules import Rules

__all__ = ["TREASURER", "AccountingRights", "is_treasurer_office"]

_ENDING_EFFECTS: Final = ("leave", "remove", "rekey")


class AccountingRights:
    """Determines which accounting operations count: those whose authors had the right to sign them at that time."""

    def __init__(
        self, dag: Dag, standings: Standings, branch: Branch, charters: Sequence[Charter], precedence: Precedence
    ) -> None:
        self._dag = dag
        self._standings = standings
        self._branch = branch
        self._charters = charters
        self._precedence = precedence
        self._seen = 0
        self._change_epochs: list[int] = []  # The epochs in which the treasurers changed.
        self._treasurers: list[frozenset[Membership]] = []  # The treasurers after each of these changes.
        self._has_elected = False
        self._joined: dict[bytes, int] = {}

    @property
    def epoch(self) -> int:
        """The number of the latest epoch."""
        return len(self._branch.links) - 1

    def prompt(self, epoch: int) -> bool:
        """Return whether decisions in an epoch applied at once.

        This is so if the epoch was made under the rules `folkmoot/4` or newer. A decision, such as to replace the
        treasurer, then applies to all operations that were signed after it, without waiting for the epoch.
        """
        return epoch > 0 and self._charters[epoch - 1].behaviour.rights_change_at_decision

    def adopts_in_order(self, epoch: int) -> bool:
        """Return whether the texts that an epoch adopted apply in the order of its effects."""
        return epoch > 0 and self._charters[epoch - 1].behaviour.adoptions_apply_in_order

    def get_deciding_rules(self, epoch: int) -> Rules:
        """Return the rules under which an epoch after the founding was made."""
        return self._charters[epoch - 1].behaviour

    def have_rules_changed(self, since: int) -> bool:
        """Return whether the council has other rules now than in the epoch with this number."""
        return self._charters[since].behaviour != self._charters[self.epoch].behaviour

    def away(self, name: bytes, at: int | None) -> bool:
        """Return whether a member has left the council, so that a treasurer can confirm entries in their place.

        This is always False under rules before `folkmoot/4`.

        name: the id of the membership.
        at: the number of the epoch as of which this is judged, or None for the latest.
        """
        epoch = self.epoch if at is None else at
        return (
            self._charters[epoch].behaviour.treasurer_confirms_for_former_members
            and Membership(name) not in self._branch.links[epoch].members
        )

    def lets_take_back(self, at: int | None) -> bool:
        """Return whether the rules let a treasurer alone reverse an entry that needed no one else, such as a charge.

        at: the number of the epoch whose rules apply, or None for the latest.
        """
        return self._charters[self.epoch if at is None else at].behaviour.treasurer_reverses_charges

    def may_attach(self, member: Membership | None, version: bytes, epoch: int) -> bool:
        """Return whether a member may attach a closing to a version, by the rules of the epoch with this number."""
        if not self._charters[epoch].behaviour.closings_by_author:
            return True
        return member == self._standings.all[self._dag.standing[self._dag.rows[version]]].membership

    def can_have_twins(self, operation: bytes) -> bool:
        """Return whether an entry or a bill was written under rules that recognize it if it is signed again."""
        return self._charters[self.epoch_of(operation)].behaviour.entries_have_twins

    def get_signing(self, operation: bytes) -> tuple[bytes, int]:
        """Return the key that signed an operation, and the time that it states, in ms."""
        row = self._dag.rows[operation]
        return self._standings.all[self._dag.standing[row]].key, self._dag.time[row]

    def lets_silence_count(self, operation: bytes) -> bool:
        """Return whether an operation was written under rules that let silence replace a member's confirmation.

        These are the rules `folkmoot/5`, by which an accounting entry can change the balances if no one objects in
        time.
        """
        return self._charters[self.epoch_of(operation)].behaviour.silence_confirms_entries

    def can_time_silence(self, operation: bytes) -> bool:
        """Return whether an accounting entry may take effect without confirmation if no one objects in time.

        Both the rules under which it was written and the current rules have to allow this.
        """
        return self.lets_silence_count(operation) and self._charters[self.epoch].behaviour.silence_confirms_entries

    def is_member(self, name: bytes) -> bool:
        """Return whether someone is a member of the council now.

        name: the id of the membership.
        """
        return Membership(name) in self._branch.links[self.epoch].members

    def can_object(self, name: bytes, epoch: int) -> bool:
        """Return whether a member was able to object to accounting entries.

        This requires that the member had not left, was not absent, and had a device.

        name: the id of the membership.
        epoch: the number of the epoch as of which this is judged.
        """
        member = self._branch.links[epoch].members.get(Membership(name))
        return member is not None and not member.absent and bool(member.devices)

    def builds_on_any(self, operation: bytes, earlier: Iterable[bytes]) -> bool:
        """Return whether an operation builds on any of `earlier`, directly or not."""
        return any(self._dag.builds_on(operation, [other]) for other in earlier)

    def are_enough_tellers(self, operation_by_teller: Mapping[bytes, bytes]) -> bool:
        """Return whether a quorum of tellers signed these operations.

        All of the quorum have to be tellers of one epoch, and their operations have to build on that epoch or an
        earlier one.

        operation_by_teller: the key of a teller -> the operation that it signed.
        """
        epochs = {teller: self.epoch_of(operation) for teller, operation in operation_by_teller.items()}
        return any(
            self._select_quorum_value(number, {key: at for key, at in epochs.items() if at <= number}) is not None
            for number in set(epochs.values())
        )

    def choose_teller_time(self, times: Mapping[bytes, int]) -> int | None:
        """Given one deadline for each teller, return the time at which it has passed for a quorum of current tellers.

        That is the q-th smallest value for a quorum of q. Return None if fewer than q tellers have a deadline.

        times: the key of a teller -> the deadline by its clock, ms.
        """
        return self._select_quorum_value(self.epoch, times)

    def _select_quorum_value(self, epoch: int, values: Mapping[bytes, int]) -> int | None:
        """Return the q-th smallest of the tellers' values, where q is their quorum, or None if there are too few.

        epoch: the number of the epoch whose tellers count.
        values: the key of a teller -> a number, such as a time.
        """
        link = self._branch.links[epoch]
        ordered = sorted(values[teller.key] for teller in link.tellers if teller.key in values)
        needed = TELLER_PROFILES[link.profile].q
        return ordered[needed - 1] if len(ordered) >= needed else None

    def epoch_of(self, operation: bytes) -> int:
        """Return the number of the epoch on which an operation builds."""
        return self._dag.epoch[self._dag.rows[operation]]

    def keepers(self, epoch: int) -> frozenset[Membership]:
        """Return the treasurers as of an epoch.

        Until the council elects its first treasurer, this is the founder.
        """
        self._catch_up()
        return self._treasurers[bisect_right(self._change_epochs, epoch) - 1]

    def joined(self, name: bytes, epoch: int) -> bool:
        """Return whether someone was a member in the given epoch or an earlier one.

        name: the id of the membership.
        """
        self._catch_up()
        return self._joined.get(name, epoch + 1) <= epoch

    def _catch_up(self) -> None:
        links = self._branch.links
        while self._seen < len(links):
            link = links[self._seen]
            for member in link.members:
                self._joined.setdefault(member, self._seen)
            treasurers = self._get_treasurers(link)
            if not self._treasurers or treasurers != self._treasurers[-1]:
                self._change_epochs.append(self._seen)
                self._treasurers.append(treasurers)
            self._seen += 1

    def _list_treasurer_effects(self, number: int) -> list[OfficeEntry]:
        """Return the elections of treasurers that epoch `number` records, as plain data."""
        effects = self._branch.links[number].effects
        return [effect for effect in effects if effect["kind"] == "office" and is_treasurer_office(effect["office"])]

    def _get_treasurers(self, link: BranchEpoch) -> frozenset[Membership]:
        if self.prompt(link.number):
            # The latest election counts, regardless of how it capitalizes the office.
            elections = self._list_treasurer_effects(link.number)
            self._has_elected = self._has_elected or bool(elections)
            treasurers = frozenset(map(Membership, elections[-1]["members"])) if elections else self._treasurers[-1]
            return treasurers & link.members.keys()
        treasurers = frozenset(
            member for office, holders in link.offices.items() if is_treasurer_office(office) for member in holders
        )
        self._has_elected = self._has_elected or bool(treasurers)
        founder = Membership(self._branch.links[0].operation)
        return treasurers if self._has_elected else frozenset({founder} & link.members.keys())

    def taken(self, operation: bytes) -> bool:
        """Return whether an operation stays valid even if its author loses the right to sign it.

        This is so once an epoch includes the operation. Exception: while there is a backlog of operations that did not
        fit into the latest epoch, the result is always False.
        """
        head = self._branch.head
        return self._dag.absorbed[self._dag.rows[operation]] != NOT_ABSORBED and not (head.history.waiting or head.acts)

    def loose(self, operations: Iterable[bytes]) -> set[bytes]:
        """Return those of these operations that would become void if their author lost the right to sign them now.

        These are the ones that no epoch includes yet. While there is a backlog of changes that did not fit into the
        latest epoch, all of `operations` are returned.
        """
        head = self._branch.head
        dag = self._dag
        if head.history.waiting or head.acts:
            return set(operations)
        rows = dag.rows
        absorbed = dag.absorbed
        return {id for id in operations if absorbed[rows[id]] == NOT_ABSORBED}

    def holds(self, operation: bytes, *, keeper: bool = False, at: int | None = None) -> bool:
        """Return whether an operation counts, because its author had the right to sign it.

        If the right has ended since, the operation only counts if an epoch included it by then and, under the rules
        `folkmoot/4`, if it existed before the decision that ended the right.

        keeper: whether only a treasurer has this right.
        at: the number of the epoch as of which this is judged, or None for the latest.
        """
        row = self._dag.rows[operation]
        standing = self._standings.all[self._dag.standing[row]]
        until = standing.until
        if until is None and not keeper:
            return True  # This is by far the most common case.
        if keeper:
            member = standing.membership
            epoch = self._find_treasurer_epoch(member, operation, at)
            if epoch is None:
                return False
            later = range(bisect_right(self._change_epochs, epoch), len(self._change_epochs))
            end = next((self._change_epochs[index] for index in later if member not in self._treasurers[index]), None)
            until = min((number for number in (until, end) if number is not None), default=None)
        if until is None or until > (self.epoch if at is None else at):
            return True
        absorbed_in = self._dag.absorbed[row]
        if (
            absorbed_in > until
            or not self.prompt(until)
            or (absorbed_in < until and not self._branch.links[until].late)
        ):
            return absorbed_in <= until
        endings = self._list_ending_effects(standing, until, as_treasurer=keeper)
        return all(self._precedence.before(operation, effect, until) for effect in endings)

    def _find_treasurer_epoch(self, member: Membership | None, operation: bytes, at: int | None) -> int | None:
        """Return the number of the epoch that entitles a member to sign an operation as treasurer, or None.

        This is usually the epoch on which the operation builds. From version `folkmoot/4` of the rules on, it can also
        be a later one that elected the member, if they already knew of that decision when they signed.

        at: the number of the latest epoch to consider, or None for all.
        """
        epoch = self.epoch_of(operation)
        if member in self.keepers(epoch):
            return epoch
        latest = self.epoch if at is None else at
        later = range(bisect_right(self._change_epochs, epoch), bisect_right(self._change_epochs, latest))
        elected_in = (self._change_epochs[index] for index in later if member in self._treasurers[index])
        return next((number for number in elected_in if self._is_election_known(member, operation, number)), None)

    def _is_election_known(self, member: Membership | None, operation: bytes, number: int) -> bool:
        """Return whether a member already knew of their election as treasurer when they signed an operation.

        This is always False under rules before `folkmoot/4`.

        number: the epoch that records the election.
        """
        elections = (
            [election for election in self._list_treasurer_effects(number) if member in election["members"]]
            if self.prompt(number)
            else []
        )
        return any(self._precedence.after(operation, election, number) for election in elections)

    def _list_ending_effects(self, write_right: Standing, number: int, *, as_treasurer: bool) -> list[EpochEntry]:
        """Return the changes in the epoch `number` that ended a key's right to write to the log.

        as_treasurer: whether to include the changes that ended its owner's office as treasurer.
        """
        key_effects = [
            effect
            for effect in self._branch.links[number].effects
            if effect.get("membership") == write_right.membership
            and (
                effect["kind"] in _ENDING_EFFECTS
                or (effect["kind"], effect.get("device")) == ("revoke-device", write_right.key)
            )
        ]
        elections = [
            election
            for election in self._list_treasurer_effects(number)
            if as_treasurer and write_right.membership not in election["members"]
        ]
        return [*key_effects, *elections]
