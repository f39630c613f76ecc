"""Stories of one vote on lists at the top of two or three tiers. Each keeps its own record of what the members meant.

All tellers follow the node's own duty, and listen by its rule. Times are in ms.
"""

from dataclasses import dataclass
from fractions import Fraction
from functools import partial
from random import Random

from folkmoot.engine.tellers.presence import MINUTE_MS, Presences
from folkmoot.engine.tellers.tally_wait import TallyWait
from folkmoot.engine.tellers.ways import Way
from folkmoot_protocol.council.assembly.elections import ELECTION_RULE
from tests.attacks.councils import insert_signed_epoch, leave
from tests.support.councils.real_charters import DAY, HOUR
from tests.support.federations.tallies import Tree, found_commune, found_federation

OPTIONS = ["Adler", "Birk", "Cato", "Dorn", "Esche"]
LIAR = 3
GATE = b"gate"
PARENT = b"parent"
_PADDING = 2_000
"""The length of a padded list in bytes, which is nearly the most that an answer can have."""
_PADDERS = 18
"""So many padded lists do not fit into one tally."""


def draw_ticks(dice):
    return sorted(dice.sample(range(5), dice.randint(1, 3)))


def draw_ranking(dice):
    return [[one] for one in dice.sample(range(5), dice.randint(2, 5))]


def draw_rival(dice):
    """Tick one of three candidates, as the pages write that."""
    (ticked,) = dice.choices(range(3), (5, 3, 2))
    return [[ticked], [3], [one for one in range(3) if one != ticked]]


_BUDGET = {"budget": 900, "costs": [410, 330, 190, 130, 70]}
KINDS = {
    "ticks": ({"rule": "approval/1", "options": OPTIONS}, draw_ticks),
    "election": (
        {"rule": ELECTION_RULE, "options": [*OPTIONS[:3], "No one"], "settings": {"status_quo": 3}},
        draw_rival,
    ),
    "ranking": ({"rule": "schulze-winning/1", "options": OPTIONS}, draw_ranking),
    "stv": ({"rule": "stv-scottish/1", "options": OPTIONS, "seats": 2}, draw_ranking),
    "scores": (
        {"rule": "score/1", "options": OPTIONS, "settings": {"best": 5}},
        lambda dice: [dice.randint(0, 5) for _ in OPTIONS],
    ),
    "budget": (
        {"rule": "equal-shares-cost/1", "options": OPTIONS, "settings": _BUDGET},
        lambda dice: [[one, 1] for one in draw_ticks(dice)],
    ),
}
MISHAPS = ("none", "asleep", "cut off", "broken gate", "interrupted", "off", "overtime")
"""What happens to a council's tellers at the closing time. With `overtime`, they sleep beyond the deadline."""


@dataclass(frozen=True, kw_only=True)
class Setting:
    """What is fixed before a story begins. The seed decides the rest.

    mishap, tellers: those of every commune; None to draw them for each.
    has_padding: whether most members of one large commune give very long lists that fit no question.
    """

    seed: int = 0
    kind: str = "ticks"
    levels: int = 2
    mishap: str | None = None
    tellers: int | None = None
    has_padding: bool = False


def draw_setting(seed):
    dice = Random(seed)
    kind = list(KINDS)[seed % len(KINDS)]
    return Setting(seed=seed, kind=kind, levels=dice.choice([2, 3]), has_padding=dice.random() < 0.2)


def is_padding(choice):
    return bool(choice) and isinstance(choice[0], bytes)


def has_liar(commune):
    return len(commune.world.tellers) > LIAR


class Story:
    """Members answer, change their minds, withdraw and leave. One teller of four lies, and the others have mishaps."""

    def __init__(self, setting):
        self.setting = setting
        self.diary = []
        self.dice = dice = Random(f"story {setting.seed}")
        self.question, self.draw = KINDS[setting.kind]
        top = found_federation("Top", tellers=1 if setting.mishap == "overtime" else dice.choice([1, 4]))
        names = ("North", "South") if setting.levels == 3 else ()
        middle = [found_federation(name, top, tellers=dice.choice([1, 4])) for name in names]
        padded = (dice.randint(0, len(middle)), 0) if setting.has_padding else None
        self.communes = [
            self._found_commune(f"Commune {place} {number}", parent, (place, number) == padded)
            for place, parent in enumerate([top, *middle])
            for number in range(1 if parent.below else 3)
        ]
        self.tree = Tree(top)
        self.candidates = [*(one.seat for one in top.below[:3]), None]
        effect = {"effect": {"kind": "elect", "office": "chair", "candidates": self.candidates}}
        lasts = dice.choice([3 * DAY + HOUR, 7 * DAY])
        self.id = self.tree.ask(self.question, lasts, **(effect if setting.kind == "election" else {}))
        self.meant = {one: {} for one in self.communes}
        self.signed = {one: {} for one in self.communes}
        self.present = {one: list(range(len(one.people))) for one in self.communes}
        self.own_minds = {one: self.draw(dice) for one in self.communes}
        self.pasts = {one: [] for one in self.communes}
        self.mishaps = {}
        self.decided = {}
        self._presences = {}
        self._events = {}  # Only the keys matter. They keep their order.
        for commune in self.communes:
            self._presences[commune] = Presences({})
            self._connect(commune, GATE, PARENT)
            commune.is_ready = partial(self._is_ready, commune)

    def _found_commune(self, name, parent, is_padded):
        if is_padded:
            return found_commune(name, parent, _PADDERS + 6)
        tellers = self.setting.tellers or self.dice.choice([1, 4])
        return found_commune(name, parent, self.dice.randint(4, 14), tellers=tellers)

    def _note(self, tier, words):
        minutes = (self.tree.now - self.tree.closing) / MINUTE_MS
        self.diary.append(f"closing time {minutes:+.1f} min, {tier.council.charter.name}: {words}")

    def play(self):
        """Play the story, and return the record of the top's result."""
        tree = self.tree
        for commune, choice in self.own_minds.items():
            if commune.parent is tree.top:
                tree.cast(commune, choice)
            else:
                commune.answer_above(self.id, choice)
        for _ in range(3):
            tree.go_to(tree.now + 12 * HOUR)
            for commune in self.communes:
                for _ in range(self.dice.randint(1, 1 + len(commune.people) // 2)):
                    self._act(commune)
            tree.work()
        if self.setting.has_padding:
            self._pad(max(self.communes, key=lambda one: len(self.present[one])))
        for tier in tree.tiers[:-1]:
            self._plan_mishap(tier)
        for time, action, arguments in sorted(self._events, key=lambda event: event[0]):
            tree.go_to(time)
            action(*arguments)
        return tree.count()

    # --- members and the liar -----------------------------------------------------------------------

    def _act(self, commune):
        dice = self.dice
        place = dice.choice(self.present[commune])
        roll = dice.random()
        if roll < 0.06 and place:
            self._note(commune, f"{place} leaves")
            leave(commune.world, commune.people[place])
            commune.world.epoch()
            self.present[commune].remove(place)
            self.meant[commune].pop(place, None)
        elif roll < 0.1 and place in self.meant[commune]:
            self._note(commune, f"{place} withdraws")
            signed = self.signed[commune][place]
            commune.world.say(commune.people[place], "motion.withdraw", {"assent": signed}, (signed,))
            del self.meant[commune][place]
        elif roll < 0.2:
            self._lie(commune)
        else:
            self._answer(commune, place, [] if roll > 0.93 else self.draw(dice))

    def _answer(self, commune, place, choice):
        if commune in self.decided:
            return  # Overturning a decision is left to the law of answers.
        self._note(commune, f"{place} answers {'with padding' if is_padding(choice) else choice}")
        meant = self.meant[commune]
        meant[place] = choice
        self.signed[commune][place] = commune.answer(place, self.id, choice)
        self.pasts[commune].append(tuple(commune.council.heads()))
        if 2 * list(meant.values()).count(choice) > len(self.present[commune]):
            self.decided[commune] = choice

    def _pad(self, commune):
        for place in self.present[commune][:_PADDERS]:
            self._answer(commune, place, [self.dice.randbytes(_PADDING)])

    def _deliver_answer(self, commune):
        """Let an answer arrive that was given before the closing time."""
        self._answer(commune, self.dice.choice(self.present[commune]), self.draw(self.dice))

    def _answer_late(self, commune):
        """Give a new answer. It may complete the minimum, but must not be the difference between two tallies."""
        choice = self.draw(self.dice)
        if commune in self.decided or choice in self.meant[commune].values():
            return
        if self.find_own_shares(commune) is None:
            self._answer(commune, self.dice.choice(self.present[commune]), choice)
        else:
            self._note(commune, f"too late: {choice}")
            commune.answer(self.dice.choice(self.present[commune]), self.id, choice)

    def _lie(self, commune):
        """Let the liar ask for the tally on some of the answers, and get an epoch that has no others."""
        latest = commune.council.branch.links[-1].operation
        pasts = [one for one in self.pasts[commune] if commune.council.dag.builds_on(one[0], [latest])]
        if has_liar(commune):
            self._note(commune, "the liar asks for the tally")
            count = commune.recount(self.id, teller=LIAR, deps=self.dice.choice(pasts) if pasts else None)
            if (record := commune.council.compose([count])) is not None:
                insert_signed_epoch(commune.world, record, *commune.world.tellers[:3])

    # --- mishaps ------------------------------------------------------------------------------------

    def _plan_mishap(self, tier):
        closing = self.tree.closing
        deadline = self.tree.ballot.body.deadline
        back = closing + self.dice.choice([10 * MINUTE_MS, 3 * HOUR, 8 * HOUR])
        if tier.below:
            if self.setting.mishap is None and self.dice.random() < 0.3:
                self._plan(closing - HOUR, self._switch_off, tier)
                self._plan(back, self._connect, tier)
            return
        possible = MISHAPS if len(self.tree.top.world.tellers) == 1 else MISHAPS[:-1]
        mishap = self.mishaps[tier] = self.setting.mishap or self.dice.choice(possible)
        self._note(tier, f"its mishap will be: {mishap}")
        self._plan(closing, self._lie, tier)
        self._plan(closing, self.tree.do_duty, tier)
        if mishap == "off":
            self._plan(closing - HOUR, self._switch_off, tier)
            return
        if mishap in ("asleep", "overtime"):
            back = deadline + 5 * HOUR if mishap == "overtime" else back
            self._plan(closing - HOUR, self._switch_off, tier)
            self._plan_return(tier, back, 2 * MINUTE_MS if mishap == "overtime" else 5 * MINUTE_MS)
        elif mishap == "cut off":
            self._plan(closing - HOUR, self._connect, tier)
            self._plan_return(tier, back, 5 * MINUTE_MS)
        elif mishap == "broken gate":
            back = (closing + deadline) // 2
            self._plan(closing - HOUR, self._connect, tier, PARENT)
        else:
            self._plan(closing + MINUTE_MS // 2, self._deliver_answer, tier)
            if mishap == "interrupted":
                self._plan(closing + MINUTE_MS, self._interrupt, tier)
                self._plan(back, self._connect, tier, GATE, PARENT)
        self._plan(closing + 2 * MINUTE_MS, self.tree.work)
        self._plan(back + 6 * MINUTE_MS, self.tree.work)
        self._plan(back + 7 * MINUTE_MS, self._answer_late, tier)
        self._plan(back + 8 * MINUTE_MS, self._lie, tier)
        self._plan(back + 9 * MINUTE_MS, self.tree.work)

    def _plan_return(self, commune, back, redial):
        """Let the tellers come back, and a waiting answer arrive `redial` later. They look for work in between."""
        self._plan(back, self._connect, commune, GATE, PARENT)
        self._plan(back + redial - 1000, self.tree.do_duty, commune)
        self._plan(back + redial, self._deliver_answer, commune)

    def _plan(self, time, action, *arguments):
        self._events[time, action, arguments] = None

    def _switch_off(self, tier):
        self._note(tier, "its tellers are off")
        tier.is_off = True

    def _interrupt(self, commune):
        """Let one teller ask for the tally, and all go off before they have signed its epoch."""
        self.tree.ask_for_recounts(commune, 0)
        self._switch_off(commune)

    def _connect(self, tier, *witnesses):
        """Let a council's tellers run, with only these witnesses in reach."""
        self._note(tier, f"its tellers are on, and reach {witnesses}")
        now = self.tree.now
        if (presences := self._presences.get(tier)) is not None:
            is_unbroken = presences.own.is_here and not tier.is_off
            presences.own.note_here(now, is_unbroken=is_unbroken)
            presences.note_witnesses(now, set(witnesses), set(), 0 if is_unbroken else None)
        tier.is_off = False

    def _is_ready(self, commune, due):
        now = self.tree.now
        wait = TallyWait(due.above.ballot, due.above.closing, now, self._presences[commune], False, True)
        return now >= due.start and wait.choose_ways([Way("gate", {GATE})], Way("connection", {PARENT})) is not None

    # --- what was meant -----------------------------------------------------------------------------

    def find_own_shares(self, commune):
        """Return how a commune's members divide its vote, or None if they are too few."""
        if commune in self.decided:
            return [(Fraction(1), self.decided[commune])]
        lists = [one for one in self.meant[commune].values() if one]
        fewest = max(3, -(-len(self.present[commune]) // 6))
        return [(Fraction(1, len(lists)), one) for one in lists] if len(lists) >= fewest else None

    def has_tally(self, commune):
        return commune not in self.decided and self.mishaps[commune] != "off" and bool(self.find_own_shares(commune))

    def list_expected(self, tier):
        """List `(share, choice)` for a council's vote, or for all votes at the top. Padding is no vote."""
        if tier.below:
            parts = [shares for shares in map(self.list_expected, tier.below) if shares[0][1]]
            divisor = 1 if tier is self.tree.top else len(parts)
            return [(share / divisor, choice) for shares in parts for share, choice in shares]
        is_direct = tier.parent is self.tree.top
        if tier in self.decided or self.has_tally(tier):
            shares = self.find_own_shares(tier)
            if not is_direct or not all(is_padding(choice) for _, choice in shares):
                return shares
        lead = tier.parent.council.head.seats[tier.seat].leads.get((tier.parent.id, self.id))
        if lead is not None and (is_direct or lead.choices[0]):
            return [(Fraction(1), lead.choices[0])]
        return [(Fraction(1), self.own_minds[tier])]
