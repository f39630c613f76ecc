"""Faults that are planted in the real rules, to show that the laws find them. Each lasts for a `with` block."""

from functools import partial
from unittest.mock import patch

from folkmoot.engine.federation.recounts import list_due_recounts
from folkmoot.engine.tellers.tally_wait import TallyWait
from folkmoot_protocol.council.epoch import certificates, door, tallies
from folkmoot_protocol.council.epoch.draft import EpochDraft
from folkmoot_protocol.council.epoch.leading_answers import LeadingAnswers, can_have_leads
from folkmoot_protocol.council.epoch.open_motions import OpenMotions
from folkmoot_protocol.council.epoch.recounts import Recounts
from folkmoot_protocol.council.epoch.signer_tally import SignerTally
from folkmoot_protocol.council.epoch.standing_answers import StandingAnswers
from folkmoot_protocol.council.federation import entry_into_force
from folkmoot_protocol.council.federation.seat_votes import Standpoints
from folkmoot_protocol.council.rules import Rules
from folkmoot_protocol.council.teller_tasks import accepting_endorsements
from folkmoot_protocol.council.teller_tasks.recounts import can_still_count
from folkmoot_protocol.council.voting import all_ballots
from tests.support.harness.planted_code import plant

FAULTS = {
    "noes take no side": plant(LeadingAnswers.count, "self._list_refusing(sides[first])", "set()"),
    "abstentions take a side": plant(LeadingAnswers.count, " if choice != _ABSTENTION", ""),
    "classes are ignored": plant(can_have_leads, " and state.charter.ballots.classes is None", ""),
    "seats are ignored": plant(can_have_leads, "not state.seats and ", ""),
    "a lead freezes": plant(
        LeadingAnswers.recount, "effect):", "effect) or not self._can_lead((effect.parent, effect.ballot)):"
    ),
    "no count after a vote": plant(OpenMotions.apply_effect_vote, "self.leads.recount(body.effect, vote)", ""),
    "a vote makes no epoch": plant(SignerTally.add, "causes_count(self._head, body.effect)", "False"),
    "no count after a secret ballot": plant(certificates.apply_certificate, 'entry["kind"] == "decision"', "False"),
    "a full epoch goes on": plant(EpochDraft.is_finished, ">= MAX_EPOCH_DECISIONS", "== MAX_EPOCH_DECISIONS"),
    "a secret no helps": plant(certificates._is_outnumbered, "len(supporters & signers)", "0"),
    "a lead comes first": plant(
        Standpoints._build_standpoint, "if instruction is None and", "if (instruction is None or self._endorsing) and"
    ),
    "leads erase": plant(door.needs_decisions, "Erase | Resume", "Resume"),
    "leads roll back": plant(door.needs_decisions, "Erase | Resume", "Erase"),
    "anyone may ask": plant(all_ballots._do_leads_count, "teller.key == author", "True"),
    "a teller asks again": plant(entry_into_force._apply_endorsement, "effect.is_lead and", "False and"),
    "a delegate asks first": partial(patch.object, accepting_endorsements, "_displaces_leads", return_value=False),
    "leads change the charter": plant(door.needs_decisions, "changes_who_decides(effect) or ", ""),
    "both devices count": plant(
        StandingAnswers.group,
        "in given.items():",
        "in ((who, dict([one])) for who in given for one in given[who].items()):",
    ),
    "any choice fits": plant(Standpoints.read_lead, "check_choice(self._lead_question, lead.choices[0])", "None"),
    "older parents count": partial(patch.object, Rules, "leads_count", property(lambda rules: True)),
}

TALLY_FAULTS = {
    "a waking teller does not listen": plant(TallyWait._has_passed, "min(period, longest)", "0"),
    "tellers count again": plant(Recounts._is_final, "question in state.tallies", "False"),
    "lost lists leave the divisor": plant(
        tallies.add_up_parts, "unit * len(parts.keys() | refusing)", "sum(total.values())"
    ),
    "one teller's request is enough": plant(Recounts._includes_honest, "TELLER_PROFILES[state.profile].f", "0"),
    "no time for the last answers": plant(
        list_due_recounts, "compute_recount_delay(ballot.body.deadline, closing)", "0"
    ),
    "a broken gate is awaited for ever": plant(TallyWait.choose_ways, "if gives_up and", "if False and"),
    "no tally in overtime": plant(can_still_count, "get_latest_end(ballot)", "0"),
    "a middle tier counts once": plant(Recounts._is_final, "not state.seats and ", ""),
}
