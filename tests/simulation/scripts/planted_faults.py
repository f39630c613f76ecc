"""Faults that are planted in the real code, to show that the laws find them. Each lasts for a `with` block."""

from functools import partial
from unittest.mock import patch

from folkmoot.cli.commands.subcommands import _ballot_cast
from folkmoot.errors import Refused

_TERMINAL = "folkmoot.cli.terminal"


def _take_latest_version(proposal, _membership):
    return next(one for one in proposal.versions if one.latest)


def _refuse_after_signing(*arguments):
    _CAST_VOTE(*arguments)
    raise Refused("late", "This vote may be late.")


_CAST_VOTE = _ballot_cast.cast_vote

FAULTS = {
    "parts of names": partial(patch, f"{_TERMINAL}.full_names.is_named_in_full", return_value=True),
    "only ids": partial(patch, f"{_TERMINAL}.full_names.is_named_in_full", return_value=False),
    "short options": partial(patch, "folkmoot.formats.parsing.option_lookup._is_exact", return_value=True),
    "morning": partial(patch, f"{_TERMINAL}.typed_times.list_hour_readings", return_value=None),
    "no quotes": partial(patch, f"{_TERMINAL}.typed_command.quote_argument", str),
    "latest version": partial(
        patch, "folkmoot.views.schemas.proposals.ProposalAnswer.find_undisputed_version", _take_latest_version
    ),
    "signs first": partial(patch.object, _ballot_cast, "cast_vote", _refuse_after_signing),
    "void is done": partial(
        patch.multiple, _ballot_cast, _warn_of_ignored_vote=lambda *_: None, raise_if_failed=lambda *_: None
    ),
}
