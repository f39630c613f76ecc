"""The hooks through which features add to the demonstrations. `mill_street.py` has the one that is given the street."""

# mypy: disable-error-code="empty-body"
# The declaration of a hook has types and a docstring, but no code.

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING

from folkmoot.support.hook_registry import function_hook

if TYPE_CHECKING:
    from folkmoot.runtime.demo.hosted_phone import HostedPhone
    from folkmoot.runtime.demo.people import Neighbour, OperationBatch


@function_hook("demo")
def add_demo_data(batch: OperationBatch, people: Mapping[str, Neighbour], /) -> None:
    """Sign sample operations for the street of `moot demo --hall`. people: the neighbours by name."""


@function_hook("demo")
def act_in_demo_group(phones: Sequence[HostedPhone], /) -> str:
    """Let the phones of `moot demo --host` do something, the founder's first. Return a sentence that says what."""


@function_hook("demo")
def answer_as_demo_guest(phone: HostedPhone, answered: set[str], /) -> None:
    """Let such a phone answer the questions of a group that a person has started.

    answered: the ids of the questions to skip. Add those that were answered.
    """
