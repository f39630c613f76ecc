"""The rules under which one member can decide at an assembly, of which founders and newcomers are warned."""

from folkmoot.engine.councils.minimum_size import MAX_MEMBERS
from folkmoot.formats.i18n.english import Language
from folkmoot.views.messages.motions.charter_sentences import Rule, word_charter
from folkmoot_protocol.council.charter import Charter


def describe_quorum_of_one(charter: Charter, language: Language) -> str:
    """Return the rules under which one member can decide at an assembly. Empty if there are none."""
    return " ".join(word_charter(charter, language)[rule] for rule in list_quorums_of_one(charter))


def list_quorums_of_one(charter: Charter) -> list[Rule]:
    """List the quorums that one member meets, however large the council is."""
    if charter.assembly is None:
        return []
    votes = (("assembly.quorum", charter.assembly), ("assembly.second.quorum", charter.assembly.second))
    return [(field, "") for field, vote in votes if vote is not None and vote.quorum.needed(MAX_MEMBERS) <= 1]
