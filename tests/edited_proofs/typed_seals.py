"""Type the seal of an honest file as people do, and with mistakes."""

_LETTERS = "0123456789abcdefghjkmnpqrstvwxyz"
_FULL_WIDTH = {code: code + 0xFEE0 for code in range(0x21, 0x7F)}


def search_seals(judge, honest, chance):
    """Both checks accept each spelling of the true seal, and refuse every other seal."""
    seal = honest.seal
    at = chance.choice([index for index, letter in enumerate(seal) if letter in _LETTERS])
    other = seal[:at] + chance.choice(_LETTERS.replace(seal[at], "")) + seal[at + 1 :]
    spellings = [seal.upper().replace("0", "O").replace("1", "l"), seal.translate(_FULL_WIDTH), f"{other}, {seal}"]
    mistakes = [other, seal[:at] + seal[at + 1 :], seal + seal[at], f"{seal[:6]}{other}{seal[6:]}", "-"]
    for typed in spellings + mistakes:
        verdict, answer = judge.ask(honest.data, typed)
        judge.tally["typed seals"] += 1
        for check, is_accepted in (("the command", verdict is not None), ("the page", answer.facts is not None)):
            if is_accepted != (typed in spellings):
                judge.note([f"{check} misjudges a seal: {typed} for {seal}"], [honest.name], honest.data)
