"""The laws that hold after each step. `README.md` lists them."""

from .storage import format_hidden_answer


class BrokenLaw(AssertionError):
    def __init__(self, law, details):
        super().__init__(f"{law}: {details}")
        self.law = law


def check_keys_apart(record):
    """Check that no device key or person key that the node has taken serves two people."""
    for claim in record.claims:
        for key in (claim.device, claim.person):
            first = record.find_first_claim(key)
            if first.who == claim.who:
                continue
            part = "device key" if key == claim.device else "person key"
            raise BrokenLaw("apart", f"{claim.who} ({claim.kind}) uses the {part} of {first.who} ({first.kind})")


def check_pins(record, holdings):
    """Check that no key is stored without a PIN where another person's key is."""
    if holdings.open_device is None or holdings.open_device in holdings.locked:
        return
    owner = record.find_owner(holdings.open_device)
    if others := {record.find_owner(key) for key in holdings.locked} - {owner}:
        raise BrokenLaw("locked", f"{owner} has a key without a PIN beside that of {', '.join(sorted(others))}")


def check_own_pages(record, who, screen):
    """Check that a person's own PIN or words have not led her to the pages of someone else."""
    if screen.kind == "member" and record.find_member(screen.membership) != who:
        raise BrokenLaw("apart", f"{who} is signed in as {record.find_member(screen.membership)}")


def check_shown_words(record, who, key, claim):
    """Check the words that a person is shown.

    key: their person key.
    claim: the request that her press has just made or repeated, or None if she came to the words in another way.
    """
    first = record.find_first_claim(key)
    owner = first.who if first else record.readers.get(key, who)
    if owner != who:
        raise BrokenLaw("words", f"{who} is shown the words of {owner}")
    if first is None or (claim and claim.person != key):
        raise BrokenLaw("words", f"{who} is shown words that do not restore her membership")
    if claim and claim.kind == "renew" and (first.kind != "renew" or first.state != "open"):
        raise BrokenLaw("words", f"{who} asked for new words, and is shown earlier ones")


def check_grantable(record):
    """Check that the members can still grant each request whose words were shown. A council takes no key twice."""
    used = {(one.council, one.device) for one in record.claims if one.was_granted}
    for claim in record.claims:
        is_waiting = claim.state == "open" and claim.kind != "type_words"
        if is_waiting and claim.person in record.readers and (claim.council, claim.device) in used:
            raise BrokenLaw("words", f"{claim.who} has words whose request ({claim.kind}) can never be granted")


def check_nothing_lost(record, before, after, accepted):
    """Check that a step has taken no only key, and no unwritten words, from a member or from someone who waits.

    before, after: the browser's holdings.
    accepted: the warnings after which the step's person pressed again.
    """
    lost = before.keys - after.keys
    needed = [one for one in record.claims if one.state in ("open", "granted")]
    for claim in needed:
        if claim.person in lost and claim.person not in record.papers:
            raise BrokenLaw("kept", f"{claim.who} has lost unwritten words ({claim.kind}, {claim.state})")
        if claim.device not in lost or _is_announced(claim, accepted):
            continue
        # A key that still waits does not stand in for one that works.
        spares = [one for one in needed if one.membership == claim.membership and one.state in ("granted", claim.state)]
        if not any(one.device in after.keys or one.device not in record.makers for one in spares):
            raise BrokenLaw("kept", f"{claim.who} has lost her only key ({claim.kind}, {claim.state})")


def check_signed_out(record, who, holdings, screen):
    """Check that nothing of a person is left without a PIN. screen: what the address shows after she signed out."""
    remains = {
        "session": screen.kind == "member",
        "key": record.find_owner(holdings.open_device) == who,
        "words": record.find_owner(holdings.open_words) == who,
        "name": who in holdings.text,
        "hidden answer": format_hidden_answer(who) in holdings.text,
    }
    if found := [name for name, is_left in remains.items() if is_left]:
        raise BrokenLaw("signed out", f"{who} has left behind her {', '.join(found)}")


def check_keys_stay(who, before, after):
    """Check that signing out has taken no key or words at all, even if their owner has others."""
    if before.keys - after.keys:
        raise BrokenLaw("kept", f"{who} has lost a key by signing out")


def check_reachable(record, who, holdings, screen):
    """Check that a member who knows her key's PIN has got in, or sees what blocks her: a warning, or other pages."""
    has_locked_key = any(one.device in holdings.locked - record.forgotten for one in record.list_claims(who, "granted"))
    if has_locked_key and screen.kind != "member" and screen.warning not in ("taken", "occupied", "unplaced"):
        raise BrokenLaw("reachable", f"{who} cannot get to her locked key, and sees {screen}")


def _is_announced(claim, accepted):
    return claim.state == "open" and "applicant" in accepted
