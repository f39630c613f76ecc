"""The texts and talks of the Mill Street demonstration: house rules with amendments, a draft, and a talk."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from folkmoot.formats.texts.paragraphs import quote_paragraph
from folkmoot.runtime.demo.people import Neighbour, OperationBatch
from folkmoot_protocol.council.operations.kinds import Adopt, Move

_HOUSE_RULES: Final = """# 1. Quiet
It is quiet from 22:00 to 07:00, and on Sundays until 10:00.
Drilling is allowed on weekdays.
# 2. Guests
Guests may stay for up to 14 nights without asking. For longer stays, ask the house meeting.
# 3. Yard
Allowed:
• bicycles under the roof
• barbecues
# 4. Money
The treasurer may spend up to 2000 euros without asking."""
_CLEANING: Final = "The host washes the sheets and airs the room on the day of departure."
_GUEST_ROOM: Final = f"""# 1. Booking
Write your name in the calendar by the door.
Each flat can book:
• up to 14 nights a year
• one week at a time
# 2. Price
A night costs 10 euros.
# 3. Cleaning
{_CLEANING}"""


@dataclass(frozen=True, slots=True)
class StreetTopics:
    """Adds what the neighbours write to a batch. Every `ago` is in hours."""

    batch: OperationBatch
    people: Mapping[str, Neighbour]

    def propose(self, name: str, title: str, text: str, ago: float, *, is_rule: bool) -> bytes:
        """Open a proposal without agreeing to it, and return its id."""
        sign = self.batch.sign_operation
        author = self.people[name]
        proposal = sign(author, "proposal.open", {"title": 0, "text": 1}, title, text, ago=ago)
        sign(author, "talk.rule", {"on": proposal, "rule": is_rule}, needs=[proposal], ago=ago)
        return proposal

    def amend(self, name: str, old: Adopt, text: str, reason: str, ago: float) -> Adopt:
        """Write a new version of a decided text, and return the effect that would adopt it."""
        body = {"proposal": old.proposal, "replaces": old.version, "text": 0, "note": 1}
        needs = [old.proposal, old.version]
        new = self.batch.sign_operation(self.people[name], "proposal.amend", body, text, reason, needs=needs, ago=ago)
        return Adopt(old.proposal, new, old.version)

    def agree(self, names: Sequence[str], move: Move, needs: Sequence[bytes], ago: float) -> None:
        """Let the first of the named members propose a motion, and the others sign in favour."""
        motion = self.batch.sign_operation(self.people[names[0]], "motion.move", move.data(), needs=needs, ago=ago)
        for name in names[1:]:
            self.batch.sign_operation(self.people[name], "motion.assent", {"motion": motion}, needs=[motion], ago=ago)

    def say(self, name: str, on: bytes, text: str, ago: float, likers: Sequence[str] = ()) -> bytes:
        """Write a message, and return its id."""
        sign = self.batch.sign_operation
        message = sign(self.people[name], "comment.write", {"on": on, "text": 0}, text, needs=[on], ago=ago)
        for liker in likers:
            sign(self.people[liker], "talk.like", {"on": message, "likes": True}, needs=[message], ago=ago)
        return message

    def add_house_rules(self, decide: Callable[[Adopt, float], None]) -> None:
        """Decide the house rules and a correction, and add Dan's amendment, which waits for Nina."""
        rules = self.propose("Ana", "House rules", _HOUSE_RULES, 72, is_rule=True)
        decide(Adopt(rules, rules), 70)
        text = _HOUSE_RULES.replace("2000", "200")
        corrected = self.amend("Ben", Adopt(rules, rules), text, "One zero too many.", 50)
        decide(corrected, 48)
        reason = "In summer we are still eating in the yard at ten."
        later = self.amend("Dan", corrected, text.replace("22:00", "23:00"), reason, 6)
        self.agree(("Dan", "Ben", "Finn", "Ines", "Ivo", "Jan", "Lena", "Omar"), Move(later), [later.version], 6)
        objection = self.say("Eva", later.version, "✗ My children sleep right above it.", 5, ["Yusuf"])
        self.say("Dan", objection, "Would weekends only work for you?", 4)

    def add_draft_and_talk(self) -> None:
        """Add Nina's draft and a talk. Call it last: what follows her last message is new to her."""
        sign = self.batch.sign_operation
        people = self.people
        draft = self.propose("Nina", "Guest room rules", _GUEST_ROOM, 3, is_rule=True)
        sign(people["Nina"], "talk.draft", {"on": draft, "draft": True}, needs=[draft], ago=3)
        self.say("Ben", draft, f"{quote_paragraph(_CLEANING)}\n\nThe next day is soon enough, surely?", 2.5)
        picture = Path(__file__).with_name("cargo_bike.png").read_bytes()
        offer = "A cargo bike?", "For sale next door. 2,400 euros."
        talk = sign(people["Ana"], "talk.open", {"title": 0, "text": 1, "files": [2]}, *offer, picture, ago=1)
        self.say("Dan", talk, "No more car for the market!", 0.9, ["Finn", "Mei"])
        question = self.say("Nina", talk, "How old is the battery?", 0.8)
        for name, old, new, reason in (
            ("Finn", "14", "21", "My parents come from far away."),
            ("Grace", "10 euros", "10 euros, with linen", "Linen should be included."),
        ):
            body = {"on": draft, "text": 0, "note": 1}
            text = _GUEST_ROOM.replace(old, new)
            sign(people[name], "proposal.suggest", body, text, reason, needs=[draft], ago=0.7)
        self.say("Ana", question, "New in spring.", 0.5)
        self.say("Finn", talk, "I can look after it. 🔧", 0.4)
        self.say("Ben", talk, "@Nina would it fit in the shed?", 0.2)
