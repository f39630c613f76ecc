"""Check that the computers in a change of tellers are proposed with their own keys, and say so if not.

Any teller key can claim any node, and people only read the node's name. The evidence is what that node has said over
its authenticated connection. The log only shows whether a pair is unchanged, since a false one can be appointed too.
"""

from collections.abc import Iterable, Sequence
from typing import Final, Literal, NamedTuple

from folkmoot.engine.councils.foreign_subjects import find_asking_council
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.messages.federation.waiting_effects import find_asked_effect
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import TellersChange
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_node_key

KeyVerdict = Literal["confirmed", "unchanged", "unconfirmed", "changed", "contradicted"]

_YES: Final = ("yes", "agree")
_WARNINGS: Final[dict[KeyVerdict, str]] = {
    "contradicted": gettext_noop(
        "You cannot say yes: the proposed key is not the one reported by %(computers)s. Someone else could count under that name. Tell the others."
    ),
    "changed": gettext_noop(
        "This changes the key of %(computers)s, so either the present key or the new one is false. Ask each owner before you agree."
    ),
    "unconfirmed": gettext_noop(
        "The proposed key has not been confirmed by %(computers)s, so it could be someone else’s. Ask each owner before you agree."
    ),
}


class KeyCheck(NamedTuple):
    """What this node knows against the teller keys that a yes would appoint.

    warnings: the most serious comes first.
    is_contradicted: whether a computer has reported another key. Only that rules out a yes, so that computers which
        are off or run an older release can still be appointed.
    rule: that of the refusal. `check_yes` has another, for a yes that a later decision contradicts.
    """

    warnings: Sequence[str] = ()
    is_contradicted: bool = False
    rule: str = "teller-key-false"

    @property
    def refusal(self) -> str | None:
        """The sentence that says why no yes is offered, or None if one is."""
        return self.warnings[0] if self.is_contradicted else None

    def list_allowed(self, answers: Iterable[str]) -> list[str]:
        """Return the answers that `refuse_yes` lets pass."""
        return [answer for answer in answers if not (self.is_contradicted and answer in _YES)]

    def refuse_yes(self, choice: object = "yes") -> None:
        """Raise `Refused` if a key is contradicted and `choice` is a yes."""
        if self.refusal is not None and choice in _YES:
            raise Refused(self.rule, self.refusal)


def judge_key(service: CouncilSource, council: Council | None, key: bytes, node: bytes) -> KeyVerdict:
    """Judge whether `key` is the teller key of `node`.

    council: the one that would appoint it, or None if its log is not here.
    """
    reported = service.teller_keys.find(node)
    if reported is None and council is not None:
        offer = service.seat_applications.offers.get((council.id, node))  # An offer names the key too.
        if offer is not None and offer.node == node:
            reported = offer.key
    if reported is not None:
        return "confirmed" if reported == key else "contradicted"
    present = [] if council is None else [one.key for one in council.head.tellers if one.node == node]
    if not present:
        return "unconfirmed"
    return "unchanged" if key in present else "changed"


def check_keys(service: CouncilSource, council: Council | None, pairs: Iterable[tuple[bytes, bytes]]) -> KeyCheck:
    """Judge proposed tellers, given as `(key, node)`. `council` is as for `judge_key`."""
    name = format_node_key if council is None else PeopleNames(service, council).computer
    tellers = [(key, node, name(node)) for key, node in pairs]
    return check_named_keys(service, council, tellers, audience_language(service))


def check_named_keys(
    service: CouncilSource, council: Council | None, tellers: Iterable[tuple[bytes, bytes, str]], language: Language
) -> KeyCheck:
    """Do what `check_keys` does, for tellers that are given as `(key, node, name of the computer)`."""
    computers: dict[KeyVerdict, list[str]] = {}
    for key, node, name in tellers:
        computers.setdefault(judge_key(service, council, key, node), []).append(name)
    is_contradicted = "contradicted" in computers
    warnings = [
        language.gettext(text, computers=language.format_list(sorted(computers[verdict])))
        for verdict, text in _WARNINGS.items()
        if verdict in computers
    ]
    # The other warnings say what to do before agreeing.
    return KeyCheck(warnings[:1] if is_contradicted else warnings, is_contradicted)


def check_effect_keys(service: CouncilSource, council: Council, effect: object) -> KeyCheck:
    """Judge the tellers that an effect appoints, or to which it instructs a yes. Other effects get an empty result."""
    if isinstance(effect, TellersChange):
        return check_keys(service, council, [(one.key, one.node) for one in effect.tellers])
    ballot = _find_supported_ballot(service, effect)
    return KeyCheck() if ballot is None else check_ballot_keys(service, service.councils[ballot.council], ballot)


def check_motion_keys(service: CouncilSource, council: Council, id: bytes) -> KeyCheck:
    """Return `check_effect_keys` for the open motion `id`, and an empty result for any other id."""
    motion = council.pending().motions.get(id)
    return KeyCheck() if motion is None else check_effect_keys(service, council, motion.effect)


def check_ballot_keys(service: CouncilSource, council: Council, ballot: Ballot) -> KeyCheck:
    """Judge the tellers that a yes in a council's ballot appoints or endorses, there or in any tier above."""
    while True:
        asked = find_asked_effect(service, council, ballot)
        effect = read_effect(ballot.body.effect) if asked is None else asked.sheet.effect
        above = _find_supported_ballot(service, effect)
        if above is None:
            break
        ballot = above
        council = service.councils[above.council]
    if asked is None or not isinstance(effect, TellersChange):
        return check_effect_keys(service, council, effect)
    if asked.source is not None:
        return check_effect_keys(service, asked.source[1], effect)
    names = iter(asked.sheet.names)  # A copy that lacks names must not hide its keys.
    tellers = [(one.key, one.node, next(names, format_node_key(one.node))) for one in effect.tellers]
    return check_named_keys(service, None, tellers, audience_language(service))


async def ask_for_keys(service: CouncilSource, effect: object, *, is_typed: bool = False) -> None:
    """If an effect changes the tellers, ask their computers for their keys. This waits some seconds at most.

    is_typed: whether this computer's user gave the addresses, so that private ones may be dialled.
    """
    if isinstance(effect, TellersChange):
        await service.teller_keys.ask(effect.tellers, is_typed=is_typed)


def _find_supported_ballot(service: CouncilSource, effect: object) -> Ballot | None:
    """Return the ballot in which an instruction allows a yes, if it is here."""
    if not isinstance(effect, Instruct):
        return None
    choices = [*effect.allowed, *(part[2] for part in effect.split)]
    if not any(choice in _YES for choice in choices):
        return None
    parent = find_asking_council(service.councils, effect.parent, effect.ballot)
    return None if parent is None else parent.ballot_box.ballots.get(effect.ballot)
