"""The hooks through which features add sentences about their operations, refusals and offices."""

# mypy: disable-error-code="empty-body"
# The declaration of a hook has types and a docstring, but no code.

from collections.abc import Mapping
from typing import Final, NamedTuple

from folkmoot.support.hook_registry import ValueHook, state_hook


class OperationTexts(NamedTuple):
    """The texts that describe one kind of operation to people.

    action: an English phrase that follows the author's name.
    own_action: the same as a sentence addressed to the author, marked with `gettext_noop`; empty if members never sign
        this kind.
    action_on_title: the variant of `action` for something with a title, which replaces `%s`.
    text_fields: the body fields that contain a member's own text. Each such text has a page on which others can hide it
        and its author can erase it.
    """

    action: str
    own_action: str = ""
    action_on_title: str = ""
    text_fields: tuple[str, ...] = ()


operation_texts: Final = ValueHook[Mapping[str, OperationTexts]]("messages", "SIGNED")
"""For each kind of operation that only this feature signs, what people read about it."""
refusal_messages: Final = ValueHook[Mapping[str, str]]("messages", "REFUSED")
"""For each rule that someone can break on the feature's pages, a sentence marked with `gettext_noop`."""


@state_hook("messages")
def describe_office_duty(office: str, holders: int, /) -> str | None:
    """Return the sentence that tells the holders of an office that they hold it, marked with `gettext_noop`."""
