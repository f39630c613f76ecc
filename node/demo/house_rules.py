"""The house rules of the demonstration: a proposal by the visitor, with suggestions that wait for her."""

from collections.abc import Mapping
from typing import Final

from node.demo.people import Neighbour, OperationBatch
from node.texts.paragraphs import quote_paragraph
from protocol.council.operations.kinds import Adopt, Move

_QUIET: Final = "It is quiet in the yard from ten in the evening. Parties are announced a week before."
_RULES: Final = f"""# The yard
{_QUIET}
- Bicycles go under the roof.
- Dogs stay outside.

# The hall
Anyone can use the hall. The last one to leave locks up."""
_SUGGESTIONS: Final = (
    (
        "Dan",
        "Dogs stay outside.",
        "Dogs are welcome on a lead.",
        "I can’t leave Bruno at home.",
        ("Eva", "Omar", "Sara"),
    ),
    ("Yusuf", "from ten", "from nine", "My window is right above it.", ("Rosa",)),
    ("Lena", "from ten", "from eleven", "In summer it is light until ten.", ("Jan", "Ivo")),
    ("Mei", "locks up.", "turns off the stove and locks up.", "It was on all night twice.", ()),
)
"""The author, the old and the new words, the reason, and who likes it. The second and the third conflict."""


def propose_house_rules(batch: OperationBatch, people: Mapping[str, Neighbour]) -> None:
    """Add Nina's proposal to `batch`, with three agreements, four suggestions and a comment on a paragraph."""
    sign = batch.sign_operation
    rules = sign(people["Nina"], "proposal.open", {"title": 0, "text": 1}, "House rules", _RULES, ago=72)
    sign(people["Nina"], "talk.rule", {"on": rules, "rule": True}, needs=[rules], ago=72)
    motion = sign(people["Nina"], "motion.move", Move(Adopt(rules, rules)).data(), needs=[rules], ago=72)
    for name in ("Ana", "Tom"):
        sign(people[name], "motion.assent", {"motion": motion}, needs=[motion], ago=70)
    for number, (name, old, new, note, likers) in enumerate(_SUGGESTIONS):
        body = {"on": rules, "text": 0, "note": 1}
        suggestion = sign(
            people[name], "proposal.suggest", body, _RULES.replace(old, new), note, needs=[rules], ago=68 - number
        )
        for liker in likers:
            sign(people[liker], "talk.like", {"on": suggestion, "likes": True}, needs=[suggestion], ago=60)
    question = f"{quote_paragraph(_QUIET)}\n\nOn Saturdays too?"
    sign(people["Priya"], "comment.write", {"on": rules, "text": 0}, question, needs=[rules], ago=62)
