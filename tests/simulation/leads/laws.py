"""Play a story to its end, and compare what the councils have recorded with what the members meant."""

from random import Random
from unittest.mock import patch

from folkmoot_protocol.council.epoch.draft import MAX_EPOCH_DECISIONS
from folkmoot_protocol.council.federation.trace_legs import build_first_leg, build_next_leg
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.light_client.trace import verify_leg
from tests.attacks.councils import copy_council
from tests.support.federations.federations import synced_light_client
from tests.support.federations.lead_questions import LISTS, WORDS, read_choice
from tests.support.federations.leads import LEAD_RULES

from .answer_stories import Story


def check_story(setting, play):
    """Raise `BrokenLaw` unless a story keeps all laws. Return `decision`, `lead` or `neither`: which of them counted.

    play: takes the `Story`, makes its steps, and returns the choice of the delegate, or None.
    """
    story = Story(setting)
    with patch("folkmoot_protocol.council.epoch.draft.MAX_EPOCH_DECISIONS", setting.room):
        delegate = play(story)
        story.sign_epoch()
    _check_entries(story)
    choice, source = _find_binding_answer(story)
    expected = _predict_count(story, choice, source, delegate)
    counted = story.question.count(delegate)
    story.diary.append(f"the delegate votes {delegate}; expected {expected} by {source}, counted {counted}")
    story.require("counted", counted == expected)
    _check_light_client(story)
    if source == "lead" and (expected or len(setting.above) == 1):
        _check_trace(story, choice)
    if setting.room == MAX_EPOCH_DECISIONS:  # A replica would apply the smaller room to the founding too.
        _check_replicas(story)
    return source


def list_valid_choices(setting):
    return LISTS if setting.subject == "trees" else WORDS


def _find_binding_answer(story):
    """Return the commune's answer that its parent has to count, or None, and its source."""
    setting = story.setting
    decisions = story.list_decisions()
    decided = read_choice(decisions[-1]["split"][0][2]) if decisions else None
    if decisions and _does_decision_count(setting, decided):
        return decided, "decision"
    lead = story.find_lead()
    if not decisions and lead in list_valid_choices(setting) and _do_leads_count(setting):
        return lead, "lead"
    return None, "neither"


def _does_decision_count(setting, choice):
    if setting.is_approval or len(setting.above) == 1:
        return True
    return setting.above[0] != "folkmoot/7" and choice in WORDS  # A middle tier converts no list.


def _do_leads_count(setting):
    if setting.is_approval:
        is_first_by_teller = setting.history not in ("refused", "hurried")
        return set(setting.above) == {LEAD_RULES} and setting.subject == "text" and is_first_by_teller
    if len(setting.above) == 1:
        return setting.above[0] == LEAD_RULES and setting.subject != "charter"
    # Limit: a middle tier cannot know what is asked above, nor under which rules.
    return setting.above[0] == LEAD_RULES and setting.subject != "trees"


def _predict_count(story, choice, source, delegate):
    if story.setting.is_approval:
        return choice == "yes"
    if source == "neither":
        return delegate
    return choice if choice in list_valid_choices(story.setting) else None


def _check_entries(story):
    for entry in story.list_decisions():
        meant = story.meant.ever[read_choice(entry["split"][0][2])]
        story.require("backed", len(entry.get("assents", ())) <= len(meant))
    for link in story.council.branch.links[story.first_epoch :]:
        story.require("room", len({one["reason"] for one in link.effects if "reason" in one}) <= story.setting.room)


def _check_light_client(story):
    link = synced_light_client(story.council, story.world.said).links[-1]
    leads = [read_choice(lead.choices[0]) for lead in link.leads.values()]
    lead = None if story.list_decisions() else story.find_lead()
    story.require("recorded", leads == ([] if lead is None else [lead]))


def _check_trace(story, lead):
    """Follow the top's count down to answers for the lead. Limit: they are those that first made it lead."""
    step = None
    for tier in reversed(story.question.tiers):
        council = tier.world.council
        load = {one.operation.id: one for one in tier.world.said}.__getitem__
        if step is None:
            leg = build_first_leg(council, load, council.ballot_box.ballots[story.question.id])
        else:
            leg = build_next_leg(council, load, step)
        step = leg if isinstance(leg, Refusal) else verify_leg(step, leg)
        story.require("traced", not isinstance(step, Refusal))
    signed = {id for (_, choice), ids in story.signed.items() if choice == lead for id in ids}
    story.require("traced", len(step.voices) >= 3 and step.voices.keys() <= signed)


def _check_replicas(story):
    """Deliver each council's operations to a replica, a quarter of them late."""
    dice = Random(len(story.world.said))
    for tier in story.question.tiers:
        first, *others = tier.world.said
        others.sort(key=lambda one: one.operation.depth + dice.choice([0, 0, 0, 9]) * dice.random())
        replica = copy_council(tier.world, [first, *others, *sorted(others, key=lambda one: one.operation.depth)])
        story.require("agreed", replica.digest() == tier.world.council.digest())
