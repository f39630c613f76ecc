"""Follow a charter's history rule by rule. The log replaces whole charters, but people decide on single rules."""

from collections.abc import Sequence
from dataclasses import dataclass, field

from msgspec.structs import replace

from folkmoot.engine.councils.history_index import fold_epochs
from folkmoot.views.messages.federation.referrals import find_referral, read_decided_effect
from folkmoot.views.messages.motions.charter_sentences import Rule, find_changed_rules
from folkmoot_protocol.council.charter import Charter, parse_charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.epoch_entry import EpochEntry


@dataclass(slots=True)
class Revision:
    """A change of the charter that took effect with `entry`, in the epoch with the number `epoch`.

    decided: the epoch and the entry in which the members agreed to it. These are earlier if communes had to agree too.
    rules: those that it changed.
    replaced: each of them that has changed again -> the epoch in which it first did.
    """

    epoch: int
    entry: EpochEntry
    decided: tuple[int, EpochEntry]
    before: Charter
    after: Charter
    rules: set[Rule]
    replaced: dict[Rule, int] = field(default_factory=dict)

    @property
    def end(self) -> int | None:
        """The epoch in which the last of its rules changed again. None while any of them is in force."""
        return max(self.replaced.values(), default=None) if self.rules == self.replaced.keys() else None


def _add_epoch(revisions: list[Revision], council: Council, link: BranchEpoch) -> None:
    for entry in link.effects:
        if entry["kind"] not in ("charter", "tellers") or "referred" in entry:
            continue
        before = revisions[-1].after if revisions else council.charters[0]
        decided: tuple[int, EpochEntry] = link.number, entry
        subject = entry["charter"] if entry["kind"] == "charter" else entry.get("endorsed")
        referral = find_referral(council, subject, link.number)
        if referral is not None and referral.end == decided:
            entries = council.branch.links[referral.epoch].effects
            decided = referral.epoch, [one for one in entries if one.get("reason") == referral.reason][-1]
        after = council.charters[link.number]
        if entry["kind"] == "tellers":
            after = replace(before, tellers=entry["profile"])
        elif after.digest() != entry["charter"]:  # The same epoch changed it again.
            after = parse_charter(read_decided_effect(council, decided[1])["charter"])
        if rules := find_changed_rules(before, after):
            for earlier in revisions:
                earlier.replaced = dict.fromkeys(rules & earlier.rules, link.number) | earlier.replaced
            revisions.append(Revision(link.number, entry, decided, before, after, rules))


_read_revisions = fold_epochs(list[Revision], _add_epoch)


def list_revisions(council: Council) -> Sequence[Revision]:
    """List the changes of a council's charter that took effect, the oldest first."""
    return _read_revisions(council)


def find_revision(council: Council, epoch: int, entry: EpochEntry) -> Revision | None:
    """Return the change that an entry of an epoch put into effect, or None if it changed no rule."""
    return next((one for one in list_revisions(council) if (one.epoch, one.entry) == (epoch, entry)), None)
