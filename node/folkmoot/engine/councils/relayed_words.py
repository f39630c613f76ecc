"""Find the original question behind a relay, the ballot with which a council passes on its parent's question.

A relay carries the question's words for nodes that lack the logs above. Any teller on the way could alter them, so
they are always taken from the highest log that has them.
"""

import re
from collections.abc import Mapping
from typing import Final, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.parsing.effect_sheet import has_sheet, read_sheet
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot

# Other nodes parse these parts of a relay's title, so they are never translated or reworded.
_ASKS: Final = " asks: do we endorse "
_DROPPED: Final = " passed on a question without its wording"
_TITLE: Final = re.compile(rf"(.{{1,200}}?){_ASKS}(?:'(.*)'|(.*))\?")


class RelayedWords(NamedTuple):
    """The words of a question, as far as this node knows them.

    origin: the name of the council that decided it.
    text: None if it is missing, and for an effect whose own log is here.
    copy: the relay from which the words are; None if they are from the origin's log, or if there are none.
    dropped_by: the name of the council that passed the question on without its wording.
    is_arriving: whether a title or text has yet to be fetched.
    """

    origin: str | None = None
    title: str | None = None
    text: str | None = None
    copy: Ballot | None = None
    dropped_by: str | None = None
    is_arriving: bool = False


def find_instructed_ballot(councils: Mapping[bytes, Council], effect: object) -> Ballot | None:
    """Return the parent's ballot that an effect answers. None if it is no instruction, or that ballot is not here."""
    if not isinstance(effect, Instruct) or effect.parent not in councils:
        return None
    return councils[effect.parent].ballot_box.ballots.get(effect.ballot)


def is_relay(ballot: Ballot) -> bool:
    """Return whether a ballot passes on a parent council's question."""
    return ballot.endorsing and ballot.body.effect is not None


def list_relayed_ballots(councils: Mapping[bytes, Council], ballot: Ballot) -> list[Ballot]:
    """List a ballot, the one that it relays, and so on upwards, as far as their logs are here."""
    chain = [ballot]
    while is_relay(chain[-1]) and (above := find_instructed_ballot(councils, read_effect(chain[-1].body.effect))):
        chain.append(above)
    return chain


def read_relayed_words(service: CouncilSource, ballot: Ballot) -> RelayedWords:
    """Return the words of an endorsement's question, from the highest log that has them.

    A relay that names another subject than the ballot that it answers counts as one without words.
    """
    chain = list_relayed_ballots(service.councils, ballot)
    top = chain[-1]
    if false := [one for one in chain if one.body.endorses != top.body.endorses]:
        return RelayedWords(dropped_by=_get_name(service, false[-1]))
    if not is_relay(top):
        return read_original(service, service.councils[top.council], top.body.endorses or b"")
    return read_copy(service, next((one for one in reversed(chain) if one.body.text is not None), top))


def read_original(service: CouncilSource, council: Council, subject: bytes) -> RelayedWords:
    """Return the words of a council's own version of a text. For any other subject, return only the origin."""
    name = collapse_spaces(council.charter.name)
    proposal = council.discussion.proposals.get(council.discussion.proposal_of.get(subject, b""))
    if proposal is None:
        return RelayedWords(name)
    titled = proposal.titled(subject) or proposal.versions[subject]
    title, lacks_title = load_text(service, council.id, titled.id, titled.body.title)
    text, lacks_text = load_text(service, council.id, subject, proposal.versions[subject].body.text)
    return RelayedWords(name, collapse_spaces(title or "") or None, text, is_arriving=lacks_title or lacks_text)


def read_copy(service: CouncilSource, relay: Ballot) -> RelayedWords:
    """Return what a relay itself claims about the question."""
    heading, lacks_title = load_text(service, relay.council, relay.id, relay.body.title)
    text, lacks_text = load_text(service, relay.council, relay.id, relay.body.text)
    heading = collapse_spaces(heading or "")
    sheet = read_sheet(text or "", relay.body.endorses)
    if relay.body.text is None or (sheet is None and has_sheet(text or "")):
        # Its title is ignored: older tellers call any text from further up "the new rules" of their own parent.
        named = heading.removesuffix(_DROPPED)[:200] if heading.endswith(_DROPPED) else None
        return RelayedWords(dropped_by=named or _get_name(service, relay))
    match = _TITLE.fullmatch(heading)
    origin, title = (match[1], match[2] or match[3]) if match else (None, heading)
    origin = origin if sheet is None else collapse_spaces(sheet.council)
    return RelayedWords(origin, title or None, text, relay, is_arriving=lacks_title or lacks_text)


def format_relay_title(words: RelayedWords) -> str:
    """Return the title of a relay with these words, as `read_copy` reads it."""
    if words.dropped_by is not None:
        return words.dropped_by + _DROPPED
    if words.origin is None:
        return words.title or "Do we endorse a proposal?"
    return f"{words.origin}{_ASKS}{quote_title(words)}?"


def quote_title(words: RelayedWords) -> str:
    """Return the title in quotation marks, or a phrase in its place, for an English sentence."""
    return "a proposal" if words.title is None else f"'{words.title}'"


def _get_name(service: CouncilSource, ballot: Ballot) -> str:
    return collapse_spaces(service.councils[ballot.council].charter.name)


def load_text(service: CouncilSource, council: bytes, operation: bytes, index: int | None) -> tuple[str | None, bool]:
    """Return an attachment as text, and whether it has yet to arrive."""
    content = None if index is None else service.find_attachment(council, operation, index)
    if content is not None:
        return content.data.decode(errors="replace"), False
    return None, index is not None and index not in service.councils[council].erased(operation)
