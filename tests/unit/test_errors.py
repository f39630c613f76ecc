import pytest

from folkmoot_protocol.errors import FolkmootError, Malformed, Misuse, Refusal


def test_error_classes_have_the_documented_bases() -> None:
    assert issubclass(Misuse, FolkmootError)
    assert issubclass(Misuse, ValueError)
    assert issubclass(Malformed, FolkmootError)
    assert not issubclass(Malformed, ValueError)


def test_malformed_error_has_a_rule_and_a_message() -> None:
    error = Malformed("size", "the data is too long.")
    assert (error.rule, error.message) == ("size", "the data is too long.")
    assert str(error) == "the data is too long."
    with pytest.raises(Malformed, match=r"the data is too long\."):
        raise error


def test_refusal_is_immutable_and_compares_by_value() -> None:
    refusal = Refusal("voice", "a teller's key has no voice.")
    assert refusal == Refusal("voice", "a teller's key has no voice.")
    assert refusal != Refusal("voice", "something else.")
    assert str(refusal) == "a teller's key has no voice."
    with pytest.raises(AttributeError):
        refusal.rule = "other"  # type: ignore[misc]  # the field is read-only


def test_control_characters_in_a_message_are_replaced() -> None:
    assert (
        Malformed("charter", "unknown field 'a\n\x1b[2Jb\u202e'.").message == "unknown field 'a\ufffd\ufffd[2Jb\ufffd'."
    )
